# Builds the Python package for every platform, tries each wheel, and attaches all to a draft of a release.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: "1.100"

jobs:
  engine:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - run: src/wasm/build --engine
      - uses: actions/upload-artifact@v6
        with: {name: engine, path: target/web/engine.wasm.gz}

  wheel:
    needs: engine
    strategy:
      fail-fast: false
      matrix:
        include:
          - {platform: linux-x86_64, runner: ubuntu-24.04}
          - {platform: linux-aarch64, runner: ubuntu-24.04-arm}
          - {platform: macos-x86_64, runner: macos-15-intel}
          - {platform: macos-arm64, runner: macos-15}
          - {platform: windows-x86_64, runner: windows-2025}
    runs-on: ${{ matrix.runner }}
    defaults:
      run: {shell: bash}
    env:
      STORMGLASS_ENGINE: ${{ github.workspace }}/target/web/engine.wasm.gz
    steps:
      # The licence files of the package are symbolic links.
      - run: git config --global core.symlinks true && git config --global core.autocrlf false
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with: {python-version: "3.15"}
      - uses: actions/download-artifact@v7
        with: {name: engine, path: target/web}
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      # raft-proto has no protoc for this platform.
      - if: matrix.platform == 'macos-arm64'
        uses: arduino/setup-protoc@v3
        with: {version: "21.x", repo-token: "${{ github.token }}"}
      - if: runner.os == 'Linux'
        run: src/python/manylinux
      # Artifacts are merged into one folder, where two files of one name can corrupt each other.
      - if: matrix.platform == 'linux-aarch64'
        run: rm target/wheels/*.tar.gz
      - if: runner.os != 'Linux'
        run: |
          pip install --constraint src/python/requirements.txt maturin
          maturin build --locked --manifest-path src/python/Cargo.toml --out target/wheels
      - name: Try the wheel
        run: |
          pip install target/wheels/*.whl
          stormglass run models/checkout.yaml
          python -c 'import stormglass; print(stormglass.Model.load("models/checkout.yaml").run().fingerprint)'
      - uses: actions/upload-artifact@v6
        with: {name: "package-${{ matrix.platform }}", path: target/wheels/*}

  draft:
    if: github.ref_type == 'tag'
    needs: wheel
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with: {pattern: package-*, merge-multiple: true, path: dist}
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --generate-notes dist/*
        env: {GH_TOKEN: "${{ github.token }}"}
