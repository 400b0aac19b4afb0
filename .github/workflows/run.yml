# Runs one command on the system of the images: Debian 12 with Java 25.
name: run
on:
  workflow_call:
    inputs:
      command: {type: string, required: true}
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    container:
      image: debian:bookworm
      # The tests of faults mount small disks and create network namespaces. The full suite builds and runs the images.
      options: --init --privileged --volume /var/lib/docker
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates ccache curl docker.io git iproute2 iptables make patch
      - uses: actions/checkout@v4
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/setup-node@v4
        with: {node-version: 26}
      - uses: mamba-org/setup-micromamba@v2 # installs MinIO
      - uses: actions/cache@v4
        with:
          path: ~/.cache/ccache
          key: ccache-${{ inputs.command }}-${{ github.sha }}
          restore-keys: ccache-${{ inputs.command }}-
      - run: scripts/prerequisites chromium chromium-driver
      - if: contains(inputs.command, 'PART=cluster')
        run: setsid dockerd >/tmp/dockerd.log 2>&1 &
      - run: ${{ inputs.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ job.container.id }}
          path: |
            **/target/surefire-reports
            diagon-jna/target/*/test-logs
            diagon-jna/target/native-fuzz/findings
