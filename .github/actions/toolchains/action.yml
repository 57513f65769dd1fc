name: Toolchains
description: Installs the tested Rust, Node and Go. `cargo xtask` installs everything else.
runs:
  using: composite
  steps:
    - uses: dtolnay/rust-toolchain@v1
      with:
        toolchain: 1.95.0
    - uses: actions/setup-node@v6
      with:
        node-version: 20
    - uses: actions/setup-go@v6
      with:
        go-version: "1.26"
        cache: false
    # In a container, the checkout belongs to another user.
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
