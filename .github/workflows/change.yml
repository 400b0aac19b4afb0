name: change
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  workflows:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v2
      - run: micromamba create --yes --prefix "$RUNNER_TEMP/tools" --channel conda-forge actionlint
      - run: '"$RUNNER_TEMP/tools/bin/actionlint"'
  test:
    uses: ./.github/workflows/run.yml
    with:
      command: .ci/run
