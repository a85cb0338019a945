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
    outputs:
      artifact-id: ${{ steps.upload.outputs.artifact-id }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          # A test job could write to the cache.
          package-manager-cache: false
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - run: npm ci --ignore-scripts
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
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        id: upload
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
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      # Trusted publishing needs npm 11.5.1, which Node.js 26 includes.
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          package-manager-cache: false
      # Any job of this run can upload another artifact of the same name, but that one has another id.
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          artifact-ids: ${{ needs.build.outputs.artifact-id }}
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
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-path: dist/release/batonmq-*
      - name: Publish the tarball
        run: |
          case "$GITHUB_REF_NAME" in *-*) prerelease=true ;; *) prerelease=false ;; esac
          gh release create "$GITHUB_REF_NAME" dist/release/batonmq-* --verify-tag --generate-notes --prerelease="$prerelease"

  # Runs third-party code too. It starts after the test jobs have ended, so that none of them can replace its artifact.
  build-site:
    needs: publish
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts
      - run: BATONMQ_SITE_BASE="/${GITHUB_REPOSITORY#*/}/" npx nx docs-build tools
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: tools/site/dist/html

  publish-site:
    needs: build-site
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
