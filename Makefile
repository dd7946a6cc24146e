# Shortcuts for the scripts under deploy/. Each script begins with a description of itself and its options.

.DEFAULT_GOAL := help
.PHONY: help demo test test-quick format bench package

help: ## List these targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-12s%s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## Build and start a cluster on this machine, with a simulated WeChat
	deploy/demo.sh

test: ## Run the linters and every test; installs what is missing with apt
	deploy/test.sh

test-quick: ## Run the tests that need no cluster and no SDKs; installs nothing
	deploy/scripts/test-quick.sh

format: ## Format the Swift sources in place
	swift format --in-place --recursive --parallel Package.swift Sources Tests deploy

bench: ## Measure CPU per request against nginx
	deploy/benchmark.sh

package: ## Build a .deb and a .tar.gz in .build/packages
	deploy/scripts/package.sh
