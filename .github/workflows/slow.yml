name: slow

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  share:
    name: share ${{ matrix.share }}
    strategy:
      fail-fast: false
      matrix:
        share: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
    runs-on: ubuntu-24.04
    # .ci/slow installs Debian's packages as root. Ubuntu has Chromium only as a snap.
    container:
      image: debian:12
      # Some tests create namespaces.
      options: --init --shm-size 1g --cap-add SYS_ADMIN --cap-add NET_ADMIN --security-opt apparmor=unconfined
    timeout-minutes: 120
    env:
      LANG: C.UTF-8
    steps:
      - name: Install PostgreSQL, and the C toolchain of native images
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl gcc git iproute2 libc6-dev postgresql procps zlib1g-dev
      - uses: actions/checkout@v4
        with:
          # The jars of earlier releases come from the history.
          fetch-depth: 0
      - name: Let the container's user read the history
        run: git config --global --add safe.directory "$PWD" && git config --global --add safe.directory "$PWD/.git"
      # It comes before Temurin, whose java must be the first on the PATH.
      - name: Install GraalVM 25, for the test of native images
        uses: graalvm/setup-graalvm@v1
        with:
          distribution: graalvm-community
          java-version: 25
          set-java-home: false
      - name: Install Java 25
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - name: Install micromamba, which .ci/slow uses to install Gradle
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Run the share
        env:
          SHARE: ${{ matrix.share }}/${{ strategy.job-total }}
        run: bash .ci/slow "$SHARE" "-Dnative.image=$GRAALVM_HOME/bin/native-image"
      - name: Keep the results and the test reports
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: slow-${{ matrix.share }}
          path: |
            target/slow
            **/target/*-reports
