name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the upgrade check builds the last release from history
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 17
      # As root, for the system scripts' packages and network namespaces.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run

  # The linters and both test tiers again, on the newest Java with long-term support.
  java-25:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" mvn -B -ntp -Pslow verify

  # The client and the embedded test kit, on the systems where applications run their tests.
  laptops:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        java: [17, 25]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - shell: bash
        run: >-
          mvn -B -pl :stele-testkit -am verify -Dsurefire.failIfNoSpecifiedTests=false
          -Dtest=OtherSystemsTest,RecipeRulesTest,FailingItemsTest,TypedValuesTest
