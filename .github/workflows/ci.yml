name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A newer push cancels a pull request's run. Every commit on main gets a run of its own.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  # All parts for main, and for a pull request those that it can affect.
  parts:
    runs-on: ubuntu-24.04
    container: debian:12
    outputs:
      names: ${{ steps.list.outputs.names }}
      compose: ${{ steps.list.outputs.compose }}
      kubelet: ${{ steps.list.outputs.kubelet }}
    steps:
      - name: Install Git
        run: |
          apt-get update && apt-get install --yes --no-install-recommends ca-certificates git jq
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - id: list
        shell: bash
        env:
          BASE: ${{ github.event.pull_request.base.sha }}
        run: |
          if [ -n "$BASE" ]; then
            ./lab test --changed "$BASE" --set-up --yes # the libraries that CMake needs to know every target
            ./lab test --changed "$BASE" --names >names
          else
            ./lab --yes run tools/test/run --all --names >names
          fi
          {
            echo "names=$(jq --compact-output --null-input --raw-input '[inputs] - ["compose", "kubelet"]' names)"
            echo "compose=$(grep --count --line-regexp compose names)"
            echo "kubelet=$(grep --count --line-regexp kubelet names)"
          } >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.part }}
    needs: parts
    if: needs.parts.outputs.names != '[]'
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      # The tests create namespaces, mount disks and start browsers.
      options: --init --privileged --shm-size 1g
    env:
      PART: ${{ matrix.part }}
      XDG_CACHE_HOME: /cache # of ccache and clang-tidy
      CCACHE_MAXSIZE: 300M
    steps:
      - name: Install Git
        run: |
          apt-get update && apt-get install --yes --no-install-recommends ca-certificates ccache git zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the linters and the transcripts read the history
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        if: matrix.part == 'rootless'
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - id: part
        run: echo "name=${PART%%:*}" >>"$GITHUB_OUTPUT"
      - uses: actions/cache@v6
        with:
          path: /cache
          key: ${{ steps.part.outputs.name }}-${{ github.sha }}-${{ strategy.job-index }}
          restore-keys: ${{ steps.part.outputs.name }}-
      - run: ./lab test "$PART" --yes --fail-on-skip --may-lack loop-mount --may-lack docker # release.yml tests the image
        env:
          HOME: /root # Firefox does not start as root in a home that belongs to the runner's user

  # This part needs a Docker engine, which the containers above lack.
  compose:
    needs: parts
    if: needs.parts.outputs.compose == '1'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: ./lab --yes run tests/compose/run

  kubelet:
    needs: parts
    if: needs.parts.outputs.kubelet == '1'
    runs-on: ubuntu-24.04 # has kind and kubectl
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: |
          for file in examples/*/docker-compose.yml; do docker compose --file "$file" build; done
          kind create cluster --name lab --wait 5m
          kind load docker-image --name lab lab-queue lab-store lab-chat lab-consensus
          node=$(docker inspect --format '{{.NetworkSettings.Networks.kind.IPAddress}}' lab-control-plane)
          sudo ip route add 10.96.0.0/16 via "$node" # the Services' addresses
          LAB_KUBE_CONTEXT=kind-lab ./lab --yes run tests/kubelet/run

  # The README's first command on Ubuntu, whenever it is tried on a bare Debian.
  ubuntu:
    needs: parts
    if: contains(fromJSON(needs.parts.outputs.names), 'debian')
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, ubuntu-26.04]
        way: [native]
        include:
          - runner: ubuntu-24.04-arm # what a Mac builds: conda-forge's compiler on ARM
            way: container
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: ./lab up --detach --yes ${{ matrix.way == 'container' && '--container' || '' }}
      - name: It did not use a container
        if: matrix.way == 'native'
        run: test -x build/release/tools/lab/lab
      - run: |
          for port in 3000 4100 4201 4301 4401; do
            curl --fail --silent --show-error --output /dev/null "http://127.0.0.1:$port/"
          done
          curl --fail --silent --show-error --retry 180 --retry-delay 10 --retry-all-errors \
            --output "$RUNNER_TEMP/queue.wasm" http://127.0.0.1:3000/web/queue.wasm
          ./lab sim queue --seeds 0..9
          ./lab down

  # The one check for branch protection to require.
  result:
    needs: [parts, test, compose, kubelet, ubuntu]
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - if: contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')
        run: exit 1
