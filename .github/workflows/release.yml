# Attaches the archives of `make dist` to the release of a tag.
#
# The tags of `make release` name a commit that has only the module for other people's tests, without this file or a Makefile. Pushing
# such a tag starts no workflow. Start this one by hand then: gh workflow run release.yml -f tag=v0.3.0
name: Release

on:
  push:
    tags: ['v*']
  workflow_dispatch:
    inputs:
      tag:
        description: A tag that has been pushed, such as v0.3.0
        required: true

permissions: {}

env:
  TAG: ${{ inputs.tag || github.ref_name }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - name: Check the tag's name
        run: |
          [[ $TAG =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] || { echo "a version is like v0.3.0" >&2; exit 1; }

      - uses: actions/checkout@v6
        with:
          ref: refs/tags/${{ env.TAG }}
          fetch-depth: 2
          persist-credentials: false

      - name: Go from an exported module to its parent, the commit that it was made from
        run: test -e Makefile || git checkout --detach HEAD^

      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false

      - run: make dist VERSION="$TAG"

      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: bin/dist
          if-no-files-found: error
          retention-days: 1

  # Only this job may write, and it runs none of the project's code.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: dist
          path: dist

      - name: Attach the archives
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          if gh release view "$TAG" >/dev/null 2>&1; then
            gh release upload "$TAG" dist/* --clobber
          else
            flags=(--verify-tag --title "$TAG" --notes "SHA256SUMS has the checksums of the archives.")
            [[ $TAG != *-* ]] || flags+=(--prerelease)
            gh release create "$TAG" dist/* "${flags[@]}"
          fi
