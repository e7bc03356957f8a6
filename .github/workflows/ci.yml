# Tests every push and pull request, and publishes the page of main once the tests on Linux have passed.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

env:
  # Pinned here and not in rust-toolchain.toml, which would force a download on every machine.
  RUST_VERSION: "1.95.0"

jobs:
  # Needs nothing but Rust.
  cargo-test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: dtolnay/rust-toolchain@master
        with:
          toolchain: ${{ env.RUST_VERSION }}
      - uses: Swatinem/rust-cache@v2
      - run: cargo test --locked --no-fail-fast

  # The same on other systems, with the sweeps that xtask-test runs on Linux. Does not block publishing.
  cargo-test-other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: dtolnay/rust-toolchain@master
        with:
          toolchain: ${{ env.RUST_VERSION }}
      - uses: Swatinem/rust-cache@v2
      - run: cargo test --locked --no-fail-fast -- --include-ignored

  # The licences of all crates, and the known vulnerabilities of crates and npm packages. Does not block
  # publishing: a new advisory can fail it without any change here.
  dependencies:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          rust-version: ${{ env.RUST_VERSION }}
          arguments: --workspace --locked
          command: check licenses advisories
      # Also after cargo-deny has failed, so that both report.
      - if: ${{ !cancelled() }}
        run: npm audit --audit-level=high

  # Everything: lints, the real nats-server, official clients, and the page in a browser.
  xtask-test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: dtolnay/rust-toolchain@master
        with:
          toolchain: ${{ env.RUST_VERSION }}
          components: clippy, rustfmt
          targets: wasm32-unknown-unknown
      - uses: actions/setup-node@v4
        with:
          node-version: 22
          cache: npm
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - uses: Swatinem/rust-cache@v2
      # After rust-cache, so that it is saved first: rust-cache empties the folders in target/ that it does
      # not know.
      - uses: actions/cache@v4
        with:
          path: target/tools
          key: tools-${{ runner.os }}-${{ hashFiles('xtask/src/*tools.rs', 'tests/e2e/mkdocs/requirements.txt') }}
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-binstall
      # The image has Chrome and Firefox. Without a terminal, xtask cannot ask whether it may use sudo.
      - run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends webkit2gtk-driver xvfb
      - if: github.event_name == 'pull_request'
        run: .ci/run
      # Before publishing: also the long sweeps, on the fully optimised page.
      - if: github.event_name != 'pull_request'
        run: cargo xtask test --full
        env:
          # Link previews need the whole address of their pictures. For a domain of your own, set the variable.
          SITE_URL: ${{ vars.SITE_URL || format('https://{0}.github.io/{1}/', github.repository_owner, github.event.repository.name) }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: traces
          path: target/playwright
      - if: github.event_name != 'pull_request'
        uses: actions/upload-pages-artifact@v3
        with:
          path: dist

  # Publishes the very files that the browser tests have used.
  publish:
    if: github.ref == 'refs/heads/main' && github.event_name != 'pull_request'
    needs: [cargo-test, xtask-test]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    concurrency: pages
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
