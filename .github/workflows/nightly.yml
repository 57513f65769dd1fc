name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    runs-on: ubuntu-24.04
    container:
      image: python:3.15-bookworm
      # Swift runs in a chroot, and some tests use mount namespaces.
      options: --init --privileged
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with:
          # Some tests read released commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - run: cargo xtask setup nightly
      - run: cargo xtask test --all --no-cache
