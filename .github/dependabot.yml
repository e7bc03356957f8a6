# Proposes updates once a month, in one pull request for each ecosystem. A release has to be a week old: most
# malicious ones are withdrawn sooner.
version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      github-actions:
        patterns: ["*"]

  - package-ecosystem: cargo
    directories: [/, /tests/clients/rust]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      cargo:
        patterns: ["*"]
    # These change together with Trunk.toml.
    ignore:
      - dependency-name: wasm-bindgen*
      - dependency-name: js-sys
      - dependency-name: web-sys
      # Later versions are other back ends: see Cargo.toml.
      - dependency-name: idna_adapter

  - package-ecosystem: npm
    directories: [/]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      npm:
        patterns: ["*"]
    # It changes together with Trunk.toml.
    ignore:
      - dependency-name: binaryen

  - package-ecosystem: pip
    directories: [/src/runtime/python, /tests/e2e/mkdocs, /xtask]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      pip:
        patterns: ["*"]
