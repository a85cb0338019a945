name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include:
          - { node: 22, command: npm run verify }
          - { node: 24, command: npm run verify }
          - { node: 26, command: npm run verify }
          - { node: 24, command: npm run search }
          - { node: 24, command: 'npm run test:deep' }
          - { node: 24, command: 'npm run simulate -- --from ${{ github.run_number }}000 --seeds 1000' }
          - { node: 24, command: npm audit --omit=dev }
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      # .ci/install gets SeaweedFS from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      # The Kubernetes suite of `verify` creates and deletes its own cluster.
      - uses: helm/kind-action@v1
        if: matrix.command == 'npm run verify'
        with:
          install_only: true
      - run: npm ci
      - run: sudo --preserve-env env "PATH=$PATH" bash .ci/install
      - run: sudo --preserve-env env "PATH=$PATH" ${{ matrix.command }}
        env:
          BATONMQ_E2E_KUBERNETES: kind
  # The job above uses Ubuntu's etcd, which is 3.4.
  etcd:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        etcd: [v3.5.37, v3.6.18, v3.7.5]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - name: Install etcd
        run: |
          gh release download "$ETCD" --repo etcd-io/etcd --pattern '*-linux-amd64.tar.gz' --output - | tar -xz -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/etcd-$ETCD-linux-amd64" >>"$GITHUB_PATH"
        env:
          ETCD: ${{ matrix.etcd }}
          GH_TOKEN: ${{ github.token }}
      - run: npm ci
      - run: npm run test:interop -- failover/etcd-
        env:
          BATONMQ_E2E_REQUIRED: '1'
