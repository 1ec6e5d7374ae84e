# The README's test command, with the format check and the linters. It needs no secret, so it also
# runs in a fork. The acceptance tests with system programs are in .ci/check and .ci/run.
name: verify

on:
  push:
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The runner's Maven may be older than the build requires.
      - run: mvn -B -ntp -N wrapper:wrapper -Dmaven=3.10.3
      - run: ./mvnw -B -ntp verify -Plint
