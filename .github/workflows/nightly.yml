# These jobs can fail on a commit that has passed before, so no release depends on them.
name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  verify:
    uses: ./.github/workflows/verify.yml
  explore:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        command:
          - BATONMQ_PROPERTY_SEED=${{ github.run_number }} BATONMQ_DEPTH=20 npx nx run-many -t test test-long
          - npm run simulate -- --from ${{ github.run_number }}000 --seeds 1000
          - node tools/ci/with-pauses.mjs --command 'npm test'
          - npm audit --omit=dev
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - run: npm ci
      - run: ${{ matrix.command }}
  # `verify` uses Ubuntu's etcd, which is 3.4.
  etcd:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        etcd: [v3.5.37, v3.6.18, v3.7.5]
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - name: Install etcd
        run: |
          gh release download "$ETCD" --repo etcd-io/etcd --pattern '*-linux-amd64.tar.gz' --output - | tar -xz -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/etcd-$ETCD-linux-amd64" >>"$GITHUB_PATH"
        env:
          ETCD: ${{ matrix.etcd }}
          GH_TOKEN: ${{ github.token }}
      - run: npm ci
      - run: npm run e2e -- failover/etcd-
        env:
          BATONMQ_E2E_REQUIRED: '1'
