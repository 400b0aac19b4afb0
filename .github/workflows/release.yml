# Builds the files of a release from its tag, and attaches them to a draft. docs/internals/release.md has the steps.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/run.yml
    with:
      command: .ci/run
  build:
    needs: test
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: debian:bookworm # the archive needs this glibc or a newer one
    steps:
      - run: apt-get update && apt-get install -y ca-certificates curl git make
      - uses: actions/checkout@v4
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v2
      - run: micromamba create --yes --prefix /opt/tools --channel conda-forge docker-cli docker-buildx
      - run: PATH=$PATH:/opt/tools/bin make dist
      - uses: actions/upload-artifact@v4
        with: {name: "dist-${{ matrix.runner }}", path: target/dist}
  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with: {pattern: dist-*, merge-multiple: true}
      - run: sha256sum diagon-* compose.yaml >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --notes "See CHANGELOG.md" ./*
        env:
          GH_TOKEN: ${{ github.token }}
