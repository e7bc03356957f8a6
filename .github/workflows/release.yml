# Attaches a zip of the built site to a release, for those who want to host it themselves without Rust.
name: release

on:
  release:
    types: [published]

permissions:
  contents: read

env:
  # The same as in ci.yml.
  RUST_VERSION: "1.95.0"

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: dtolnay/rust-toolchain@master
        with:
          toolchain: ${{ env.RUST_VERSION }}
          targets: wasm32-unknown-unknown
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: npm ci
      - run: cargo xtask build
      # In a folder, so that unpacking scatters nothing. The site works below any path.
      - run: |
          cp LICENSE dist/
          mv dist windtunnel
          zip -r -9 windtunnel-site.zip windtunnel
      - uses: actions/upload-artifact@v4
        with:
          name: site
          path: windtunnel-site.zip
          if-no-files-found: error

  # A job of its own, so that no dependency of the build runs with the right to write.
  attach:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: site
      - run: gh release upload "$TAG" windtunnel-site.zip --clobber
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.event.release.tag_name }}
