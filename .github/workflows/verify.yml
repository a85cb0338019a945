# One `npm run verify` of one commit, and the demo on other platforms. Each area has a job of its own, because a job
# may take at most six hours.
name: Verify
on:
  workflow_call:
permissions:
  contents: read
jobs:
  area:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        area:
          - admin
          - clients
          - console
          - deployment
          - examples
          - failover
          - messaging
          - packaging
          - proxy
          - quick
          - runtimes
          - search
          - security
          - store
          - upgrade
          - workspace
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      # .ci/install gets SeaweedFS from conda-forge, and Java, Maven, Go, Rust and Python if the runner's are too old.
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      # The Kubernetes suite creates and deletes its own cluster.
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        if: matrix.area == 'deployment'
        with:
          install_only: true
      - run: npm ci
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/install
      - run: sudo --preserve-env env "PATH=$PATH" npm run verify -- --area ${{ matrix.area }}
        env:
          BATONMQ_E2E_KUBERNETES: kind
  platforms:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - run: npm ci
      - run: npm run demo
      # The demo and `npm start`, and then topic names on the real file system.
      - run: npm run e2e -- quick/failover quick/topic-names
        shell: bash
