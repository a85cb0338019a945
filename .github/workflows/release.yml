# docs/internals/releasing.md describes the procedure and the one-time setup.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  verify:
    uses: ./.github/workflows/verify.yml

  # Runs third-party code, and therefore has no permission to publish.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - run: npm ci
      - run: npx nx release-pack tools
      - run: node tools/distribution/build.mjs --skip-packages && mv dist/*.tar.gz dist/release/
      - run: helm package dist/release/chart --destination dist/release
      - name: Build the image
        run: |
          docker build -f deploy/docker/Dockerfile -t batonmq \
            --label "org.opencontainers.image.source=$(jq -r .web dist/release/release.json)" \
            --label "org.opencontainers.image.revision=$GITHUB_SHA" .
          test "v$(docker run --rm batonmq mqbroker --version)" = "$GITHUB_REF_NAME"
          docker save --output dist/release/image.tar batonmq
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: dist/release

  publish:
    needs: [verify, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      packages: write
      attestations: write
      # npm's trusted publishing, and provenance.
      id-token: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # Trusted publishing needs npm 11.5.1, which Node.js 24 includes.
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: dist/release
      - run: node tools/release/publish.mjs --provenance
      - name: Publish the image and the chart
        id: image
        working-directory: dist/release
        run: |
          image=$(jq -r .image release.json)
          version=$(jq -r .version release.json)
          docker login "${image%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login "${image%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker load --input image.tar
          docker tag batonmq "$image:$version"
          docker push "$image:$version"
          helm push "batonmq-$version.tgz" "oci://${image%/*}/charts"
          digest=$(docker buildx imagetools inspect "$image:$version" --format '{{json .Manifest}}' | jq -r .digest)
          printf 'name=%s\ndigest=%s\n' "$image" "$digest" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v3
        with:
          subject-path: dist/release/batonmq-*
      - name: Publish the tarball
        run: |
          case "$GITHUB_REF_NAME" in *-*) prerelease=true ;; *) prerelease=false ;; esac
          gh release create "$GITHUB_REF_NAME" dist/release/batonmq-* --verify-tag --generate-notes --prerelease="$prerelease"
