# For a tag such as v1.0.0-rc.1: builds the packages and the image for amd64 and arm64, pushes the image to this
# repository's container registry, and drafts a release with checksums and SBOMs. A maintainer publishes the draft.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  # This job runs the dependencies' code, so it has no right to write.
  build:
    needs: test
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      - uses: actions/download-artifact@v8
        with:
          name: lock-file

      # The second command takes the first one's build from the cache. The output goes outside the checkout, so that
      # both see the same files.
      - name: Build the packages and the image
        run: |
          VERSION=${GITHUB_REF_NAME#v}
          echo "VERSION=$VERSION" >>"$GITHUB_ENV"

          build=(docker build --file deploy/docker/Dockerfile --build-arg "WXKEEPER_COMMIT=${GITHUB_SHA:0:12}")
          "${build[@]}" --target artifacts --output "type=local,dest=$RUNNER_TEMP/artifacts" .
          "${build[@]}" --tag "wxkeeper:$VERSION" .

      - name: Check that the build used the tested dependencies
        run: diff <(jq .pins Package.resolved) <(jq .pins "$RUNNER_TEMP/artifacts/Package.resolved")

      - name: Check that the image serves a token
        run: deploy/dev/containers/check_image.py "wxkeeper:$VERSION"

      - name: Check that the image has the tag's version
        run: |
          program_version=$(docker run --rm "wxkeeper:$VERSION" --version)
          if [[ $program_version != "$VERSION" ]]; then
            echo "the tag is $GITHUB_REF_NAME, but the program's version is $program_version" >&2
            exit 1
          fi

      - name: Collect the files
        run: |
          mkdir dist
          cp "$RUNNER_TEMP"/artifacts/packages/*.{deb,tar.gz,cdx.json} dist/
          cp Package.resolved "dist/wxkeeper-$VERSION-$ARCHITECTURE.Package.resolved"
          docker save "wxkeeper:$VERSION" | gzip >"dist/wxkeeper-$VERSION-image-$ARCHITECTURE.tar.gz"

      - uses: actions/upload-artifact@v7
        with:
          name: dist-${{ matrix.architecture }}
          path: dist
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: dist-*
          merge-multiple: true
          path: dist

      - name: Write the checksums
        working-directory: dist
        run: sha256sum wxkeeper* >SHA256SUMS

      - name: Push the image
        run: |
          version=${GITHUB_REF_NAME#v}
          # Registries accept only lower-case names.
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin

          for architecture in amd64 arm64; do
            docker load --input "dist/wxkeeper-$version-image-$architecture.tar.gz"
            docker tag "wxkeeper:$version" "$image-$architecture"
            docker push "$image-$architecture"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"

      - name: Draft the release
        run: |
          options=(--repo "$GITHUB_REPOSITORY" --draft --verify-tag --generate-notes)
          if [[ $GITHUB_REF_NAME == *-* ]]; then
            options+=(--prerelease)
          fi
          gh release create "$GITHUB_REF_NAME" dist/* "${options[@]}"
