# Builds the release of a tag and keeps it as an artifact of the run. If the variable MAVEN_REPOSITORY_URL is set, it also
# publishes the Maven artifacts there. CONTRIBUTING.md lists the secrets for that.
name: Release

on:
  push:
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/ci.yml

  build:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The packages bundle Java 25. The JDK that is set up last builds the jars.
      - uses: actions/setup-java@v6
        id: runtime
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 17
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: >-
          deploy/release --base docker.io/library/debian:bookworm-slim --runtime "$RUNTIME"
          --url "$URL" --repository "$URL" --developer "$DEVELOPER" --email "$EMAIL"
        env:
          RUNTIME: ${{ steps.runtime.outputs.path }}
          URL: ${{ github.server_url }}/${{ github.repository }}
          DEVELOPER: ${{ vars.RELEASE_DEVELOPER || github.repository_owner }}
          EMAIL: ${{ vars.RELEASE_EMAIL }}
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release
          compression-level: 0
          if-no-files-found: error

  publish:
    needs: build
    if: github.ref_type == 'tag' && vars.MAVEN_REPOSITORY_URL != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 17
      - name: Import the signing key
        run: printenv KEY | gpg --batch --import
        env:
          KEY: ${{ secrets.MAVEN_GPG_KEY }}
      - name: Deploy
        run: |
          cat >"$RUNNER_TEMP/settings.xml" <<'END'
          <settings><servers><server>
            <id>releases</id>
            <username>${env.MAVEN_USERNAME}</username>
            <password>${env.MAVEN_PASSWORD}</password>
          </server></servers></settings>
          END
          mvn -B -ntp -s "$RUNNER_TEMP/settings.xml" -Pquick,release deploy \
            -DaltDeploymentRepository="releases::$REPOSITORY" -Drelease.url="$URL" -Drelease.scm="$URL" \
            -Drelease.developer="$DEVELOPER" -Drelease.email="$EMAIL"
        env:
          REPOSITORY: ${{ vars.MAVEN_REPOSITORY_URL }}
          URL: ${{ github.server_url }}/${{ github.repository }}
          DEVELOPER: ${{ vars.RELEASE_DEVELOPER || github.repository_owner }}
          EMAIL: ${{ vars.RELEASE_EMAIL }}
          MAVEN_USERNAME: ${{ secrets.MAVEN_USERNAME }}
          MAVEN_PASSWORD: ${{ secrets.MAVEN_PASSWORD }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}
