name: External links

# Not part of CI, because another site's outage must not block a change. ./lab book check covers the internal links.
on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  links:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: lycheeverse/lychee-action@v2
        with:
          # Publishers answer robots with 403 or 429, which doesn't mean that the page is gone.
          args: >-
            --no-progress --scheme https --exclude-all-private --accept 200..=299,403,429
            './**/*.md'
