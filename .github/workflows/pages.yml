name: Publish the book

# This does not wait for CI, where a failure on Kubernetes, or a fork's own style, would block the site.
on:
  push:
    branches: [main]
  workflow_run:
    workflows: [Release]
    types: [completed]
  workflow_dispatch:

permissions:
  contents: read

concurrency: pages

jobs:
  # The site offers only what has been published. Docker is not logged in, so it cannot see a private image.
  release:
    runs-on: ubuntu-24.04
    outputs:
      addresses: ${{ steps.find.outputs.addresses }}
    steps:
      - id: find
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          tag=$(gh release list --json tagName,isLatest --jq '.[] | select(.isLatest).tagName')
          [ -n "$tag" ] || exit 0
          packages=$(gh release view "$tag" --json assets --jq '[.assets[].url | select(endswith(".tar.gz"))] | join(" ")')
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$tag
          if ! docker buildx imagetools inspect "$image"; then
            echo "::warning::The site does not offer $image, which is missing or private."
            image=
          fi
          echo "addresses=${image:+--image $image} $packages" >>"$GITHUB_OUTPUT"

  build:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container: debian:12
    permissions:
      contents: read
      pages: read
    steps:
      - name: Install Git
        run: |
          apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: ./lab book check --publish --yes
      - run: echo "$ADDRESSES" | xargs tools/package/offer src/reference/prerequisites.md
        env:
          ADDRESSES: ${{ needs.release.outputs.addresses }}
      - id: pages
        uses: actions/configure-pages@v6
      - run: ./lab book build --yes
        env:
          # The 404 page is served under any path, so it needs the site's own to find its styles and links.
          # So does the link preview.
          MDBOOK_OUTPUT__HTML__SITE_URL: ${{ steps.pages.outputs.base_url }}/
          MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: book

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
