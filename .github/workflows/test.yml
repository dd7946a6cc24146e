# Does what `deploy/test.sh --all` does, with one job to build and one for each group of tests. It runs on every push to
# a branch and on every pull request, and release.yml calls it for tags.
name: Test

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: swift:6.3-bookworm
    env:
      WXKEEPER_STRICT: "1"
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      - name: Let Git read the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"

      - run: deploy/dev/install.sh

      - name: Identify the compiler
        id: compiler
        run: echo "hash=$(swift --version 2>&1 | sha256sum | cut -c 1-16)" >>"$GITHUB_OUTPUT"

      # This saves compiling the dependencies. Our own modules are compiled anyway, because a checkout has new timestamps.
      - uses: actions/cache@v5
        with:
          path: |
            .build
            Package.resolved
          key: build-${{ steps.compiler.outputs.hash }}-${{ hashFiles('Package.swift', 'deploy/dev/build.sh') }}
          restore-keys: build-${{ steps.compiler.outputs.hash }}-

      - run: deploy/dev/build.sh --build-tests

      # An artifact loses the files' permissions unless they are in an archive.
      - name: Pack the programs
        run: tar -cf programs.tar .build/debug/wxkeeper .build/debug/wxkeeper-lab .build/debug/wxkeeperPackageTests.xctest

      - uses: actions/upload-artifact@v7
        with:
          name: test-programs
          path: programs.tar
          retention-days: 1

      # The lock file is not committed. release.yml builds with this one, so that it ships what was tested.
      - uses: actions/upload-artifact@v7
        with:
          name: lock-file
          path: Package.resolved
          if-no-files-found: error

  test:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        # deploy/dev/run-tests.sh defines these.
        group: [computing, stores, storm, modules, cluster, callbacks, sdks, lint]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: swift:6.3-bookworm
      # The tests kill processes, and an init process has to reap their orphans.
      options: --init
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      - uses: actions/download-artifact@v8
        with:
          name: test-programs

      - run: tar -xf programs.tar
      - run: deploy/dev/install.sh python3 nginx libnginx-mod-stream nutcracker
      - if: matrix.group == 'lint'
        run: deploy/dev/install.sh docker.io
      - run: deploy/dev/run-tests.sh ${{ matrix.group }}

  # The jobs above use the oldest system that we support. This image follows Swift's newest release and its newest Ubuntu.
  newest-system:
    # A change in that image must not block a release.
    if: github.ref_type != 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: swift:latest
      options: --init
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      - run: deploy/test.sh
