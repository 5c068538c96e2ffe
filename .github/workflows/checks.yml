# Runs each step of .ci/run as a job of its own. ci.yml and nightly.yml call it.
name: Checks

on:
  workflow_call:
    inputs:
      thorough:
        description: Whether to run all cases of the tests, and to search with new seeds
        type: boolean
        default: false

permissions:
  contents: read

env:
  THOROUGH: ${{ inputs.thorough && '1' || '0' }}

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        run: |
          steps=$(.ci/run --jobs)
          echo "steps=$steps" >> "$GITHUB_OUTPUT"

  step:
    needs: list
    name: ${{ matrix.step }}
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.thorough && 120 || 45 }}
    # .ci/run installs Debian's packages.
    container:
      image: node:20-bookworm
      # Tests wait until killed processes are gone, and trace engines with strace. Chromium needs shared memory.
      options: --init --cap-add SYS_PTRACE --shm-size 1g
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Let git read the clone, which belongs to another account
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install pip, for DingoDB's Python SDK
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends python3-pip
      - name: Install micromamba, with which .ci/run gets its tools
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
      - run: .ci/run "$STEP"
        env:
          STEP: ${{ matrix.step }}
      - name: Keep the output, the durations and the evidence of failed tests
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: results-of-step-${{ strategy.job-index }}
          path: test-results
          retention-days: 14
