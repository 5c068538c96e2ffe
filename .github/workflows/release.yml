# Builds the installers (docs/contributing/releasing.md#installers). For a tag such as v1.0.0, it publishes them as a release, with checksums.
name: Release

on:
  workflow_dispatch:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  installers:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - name: Compare the tag with package.json
        if: github.ref_type == 'tag'
        shell: bash
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm ci
      - name: Let Help and "Check for updates" link to this repository
        shell: bash
        run: npm pkg set "repository=github:$GITHUB_REPOSITORY"
      - name: Allow Electron's sandbox
        if: runner.os == 'Linux'
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Start the program, and write a row
        shell: bash
        run: npm run test:real -- test/installer
        env:
          REQUIRED_CAPABILITIES: electron,display,rocksdb
      - run: npm run dist
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: installers-${{ runner.os }}
          path: dist/dingodb-store-sandbox-*.*
          if-no-files-found: error

  release:
    needs: installers
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          path: installers
          merge-multiple: true
      - run: sha256sum -- * > SHA256SUMS
        working-directory: installers
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes installers/*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
