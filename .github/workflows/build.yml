name: build

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [gate, rest 1/4, rest 2/4, rest 3/4, rest 4/4]
    runs-on: ubuntu-24.04
    # .ci/run installs Debian's packages as root. Ubuntu has Chromium only as a snap.
    container:
      image: debian:12
      options: --init --shm-size 1g
    timeout-minutes: 60
    env:
      LANG: C.UTF-8
    steps:
      - name: Install PostgreSQL
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git postgresql procps
      - uses: actions/checkout@v4
        with:
          # The manual of the last release comes from the history.
          fetch-depth: 0
      - name: Let the container's user read the history
        run: git config --global --add safe.directory "$PWD" && git config --global --add safe.directory "$PWD/.git"
      - name: Install Java 25
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - name: Install micromamba, which .ci/run uses to install Gradle
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Build and test
        run: bash .ci/run ${{ matrix.part != 'gate' && matrix.part || '' }}
      - name: Show where the time went
        run: bash .ci/times
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ strategy.job-index }}
          path: "**/target/surefire-reports"

  platforms:
    name: ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2022, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - name: Install Reknit
        run: mvn -B -ntp install -Dquick
      - name: Test stores, backups, shipping and the command line
        run: mvn -B -ntp -fae verify -pl scenarios/support/launcher,runtime/store,runtime/backup,runtime/shipping,cli
      - name: Test whole programs
        run: mvn -B -ntp verify -Prest -pl scenarios/support/launcher,scenarios/frameworks/platforms
      - name: Run the demo
        run: ./demo
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.os }}
          path: "**/target/surefire-reports"

  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - name: Install micromamba, which site/build uses to install MkDocs
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Build the manual and its javadoc
        run: bash site/build
      - uses: actions/upload-artifact@v4
        with:
          name: manual
          path: target/manual
