name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        target:
          - test-full PART=units
          - test-full PART=api
          - test-full PART=cluster
          - test-full PART=stress
          - test-full PART=endurance
          - test-full PART=comparison
          - test-full PART=spark
          - sanitize
          - fuzz
          - docs
    uses: ./.github/workflows/run.yml
    with:
      command: make ${{ matrix.target }}
