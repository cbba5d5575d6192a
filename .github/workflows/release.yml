name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  package:
    strategy:
      fail-fast: false
      matrix:
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    continue-on-error: ${{ matrix.arch == 'arm64' }} # amd64 is published either way
    timeout-minutes: 120
    container:
      image: debian:12 # the oldest supported C library
      options: --init --privileged # the test creates namespaces
    steps:
      - name: Install Git
        run: |
          apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Check that the tag matches the version
        run: |
          version=$(./lab --version)
          echo "The tag is $GITHUB_REF_NAME, and this is $version."
          test "$GITHUB_REF_NAME" = "v${version#lab }"
      - name: Build and test the package
        run: ./lab test package --yes --fail-on-skip --may-lack docker # the next job tests the image
      - uses: actions/upload-artifact@v7
        with:
          name: package-${{ matrix.arch }}
          path: dist/*.tar.gz
          if-no-files-found: error

  image:
    needs: package
    strategy:
      fail-fast: false
      matrix:
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    continue-on-error: ${{ matrix.arch == 'arm64' }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: package-${{ matrix.arch }}
          path: dist
      - name: Build and test the image
        run: |
          tools/package/image dist/*.tar.gz course
          LAB_IMAGE=course ./lab --yes run tests/run_unittest discover -s tests/package -p test_image.py
      - name: Push the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$GITHUB_REF_NAME-${{ matrix.arch }}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker tag course "$image"
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: package-*
          merge-multiple: true
      - name: Give the images one name, and create the tag's release with the packages
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$GITHUB_REF_NAME
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          images=("$image-amd64")
          if docker buildx imagetools inspect "$image-arm64"; then images+=("$image-arm64"); fi
          docker buildx imagetools create --tag "$image" "${images[@]}"
          files=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          cat >notes.md <<NOTES
          See the [changelog]($files/CHANGELOG.md).
          The [Docker image]($files/src/reference/other-setups.md#a-prebuilt-image) is \`$image\`.
          The image and the packages check C++ answers only in the book's pages.
          NOTES
          sha256sum -- *.tar.gz >SHA256SUMS
          # A published release may be immutable, so its files are attached when it is created.
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md ./*.tar.gz SHA256SUMS
