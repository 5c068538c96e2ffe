# Runs the tests with all their cases, searches with new seeds, and looks for changes in DingoDB's protocol.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    uses: ./.github/workflows/checks.yml
    with:
      thorough: true

  # The other checks use a fake of the newest DingoDB.
  older-dingodb:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24.16.0
      - run: npm test -- test/dingodb && npm run test:slow -- test/dingodb
        env:
          FAKE_DINGODB: 4.0.0

  # DingoDB's protocol changes without a release, so this checks out the newest commit. No code of it runs.
  protocol:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          path: sandbox
          persist-credentials: false
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          repository: dingodb/dingo-store-proto
          path: dingo-store-proto
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24.16.0
      - run: npm test -- test/proto/published.test.ts
        working-directory: sandbox
        env:
          DINGO_PROTO_DIR: ../dingo-store-proto
