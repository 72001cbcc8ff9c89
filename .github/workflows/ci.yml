# Runs .ci/run for every pull request, and for main.
name: ci

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  RUSTUP_TOOLCHAIN: "1.100"

jobs:
  run:
    runs-on: ubuntu-24.04
    # The script installs what it lacks from Debian's packages, as root.
    container: debian:12
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends build-essential ca-certificates curl git unzip bzip2
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: ci
          create-args: python=3.15 pip nodejs=26 openjdk=25 maven go-nocgo=1.27
      - name: Install Rust
        run: |
          curl --proto '=https' -sSf https://sh.rustup.rs | sh -s -- -y --profile minimal --default-toolchain "$RUSTUP_TOOLCHAIN" -c clippy -c rustfmt
          echo "$HOME/.cargo/bin" >>"$GITHUB_PATH"
      - run: micromamba run -n ci .ci/run
