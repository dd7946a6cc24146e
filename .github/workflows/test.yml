# Runs the README's test command on every push to a branch and on every pull request. release.yml calls it for tags.
name: Test

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: swift:6.3-bookworm
      # The tests kill processes, and somebody has to reap their orphans.
      options: --init
    steps:
      - uses: actions/checkout@v6
        with:
          # The subjects of all commits are checked.
          fetch-depth: 0
          persist-credentials: false

      - name: Let Git read the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"

      - run: deploy/test.sh
