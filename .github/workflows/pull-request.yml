# .ci/run selects its own versions of Node.js. All other checks run nightly and for a release (verify.yml).
name: CI
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  mandatory:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          # The rolling-upgrade suite builds the latest release, once there is one.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      # Network namespaces need root.
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/run
