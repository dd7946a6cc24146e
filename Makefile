# Shortcuts for the scripts under deploy/. Each script begins with a description of itself and its options.

.DEFAULT_GOAL := help
.PHONY: help demo test test-all coverage format commands fuzz bench package release-check

help: ## List these targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-15s%s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## Build and start a cluster on this machine, with a simulated WeChat
	deploy/demo.sh

test: ## Run the tests that need little more than the demo
	deploy/test.sh

test-all: ## Also run the SDK and browser tests and the linters; installs them with apt and pip
	deploy/test.sh --all

coverage: ## Report the coverage of each module, and the functions that no test runs
	deploy/dev/coverage.sh

format: ## Format the Swift sources in place
	swift format --in-place --recursive --parallel Package.swift Sources Tests deploy

commands: ## Regenerate the command reference from the program's help
	deploy/dev/build.sh --product wxkeeper
	deploy/dev/command-reference.py .build/debug/wxkeeper en >docs/reference/commands.md
	deploy/dev/command-reference.py .build/debug/wxkeeper zh >docs/zh/reference/commands.md

fuzz: ## Fuzz each parser of outside input for a minute
	deploy/dev/fuzz.sh

bench: ## Measure speed, takeovers, backlogs, writes and memory; needs a quiet machine
	deploy/dev/install.sh wrk valgrind openssl nginx libnginx-mod-http-echo python3-cryptography
	deploy/dev/benchmark/run.py $(OPTIONS)

package: ## Build a .deb and a .tar.gz in .build/packages
	deploy/dev/package.sh

release-check: ## Run all that CI leaves out, which takes hours; STEPS="worlds fuzz" runs only those
	deploy/dev/release-check.sh $(STEPS)
