name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12 # the oldest supported C library
      options: --init --privileged # the test creates namespaces
    steps:
      - name: Install Git
        run: |
          apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag matches the version
        run: |
          version=$(./lab --version)
          echo "The tag is $GITHUB_REF_NAME, and this is $version."
          test "$GITHUB_REF_NAME" = "v${version#lab }"
      - name: Build and test the package
        run: ./lab test package --yes --fail-on-skip
      - uses: actions/upload-artifact@v6
        with:
          name: package
          path: dist/*.tar.gz
          if-no-files-found: error

  publish:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: package
      - name: Attach the package to the tag's release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum -- *.tar.gz >SHA256SUMS
          gh release view "$GITHUB_REF_NAME" ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md in the package."
          gh release upload "$GITHUB_REF_NAME" --clobber ./*.tar.gz SHA256SUMS
