# Runs all checks of the project: see .ci/run.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false

      - name: Allow user namespaces, which Ubuntu restricts
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0

      # The tests need root, and Debian 12's Redis 7.0, Chromium and docker-compose. A job's own container can't have the runner's
      # network, in which the tests reach the ports that Docker publishes, so this step starts the container itself. The workspace
      # and /tmp have the same paths inside and outside, so that the tests' containers can mount their folders.
      - name: Run .ci/run on Debian 12
        run: |
          go_version=$(sed -nE 's/^go ([0-9]+\.[0-9]+).*/\1/p' go.mod)
          docker run --rm --init --privileged --network host --shm-size 2g \
            --volume /var/run/docker.sock:/var/run/docker.sock \
            --volume /usr/bin/docker:/usr/local/bin/docker:ro \
            --volume /usr/libexec/docker/cli-plugins:/usr/libexec/docker/cli-plugins:ro \
            --volume /tmp:/tmp \
            --volume "$PWD:$PWD" --workdir "$PWD" \
            "golang:$go_version-bookworm" bash -euc '
              git config --global --add safe.directory "*"
              apt-get update -q
              apt-get install -q -y --no-install-recommends docker-compose
              exec .ci/run'

  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod

      - run: make test

      - name: Take the first path, and start a copy of the signed server
        run: |
          make build
          bin/redislab run --mode do --backend inproc first-path
          bin/redislab programs "$RUNNER_TEMP/redis"
