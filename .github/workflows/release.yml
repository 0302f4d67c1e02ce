# Builds the release files of a tag, and keeps them as an artifact of the run.
# A maintainer tests and publishes them: see "Releasing" in CONTRIBUTING.md.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+", "v[0-9]+.[0-9]+.[0-9]+-*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04 # the image includes gcc, dpkg-deb and helm
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-go@44694675825211faa026b3c33043df3e48a5fa00 # v6.0.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # a release must contain nothing that another run has compiled
      # Each of the four targets is compiled into the build cache.
      - name: Free disk space
        run: sudo rm -rf /usr/local/lib/android
      # libc6-dev is upgraded because apt offers no source for a superseded update.
      - name: Install the cross compiler, and enable source packages
        run: |
          sudo sed -i 's/^Types: deb$/Types: deb deb-src/' /etc/apt/sources.list.d/ubuntu.sources
          sudo apt-get update -q
          sudo apt-get install -y -q --no-install-recommends gcc-aarch64-linux-gnu libc6-dev-arm64-cross libc6-dev
      - name: Build
        run: .ci/release --version "$GITHUB_REF_NAME" --glibc-source
      - name: Check that the program runs and reports the tag
        shell: bash
        run: |
          name=anabranch_${GITHUB_REF_NAME#v}_linux_amd64
          tar -xzf "dist/$name.tar.gz" -C "$RUNNER_TEMP"
          "$RUNNER_TEMP/$name/anabranch" version -o json | jq -e '.version == env.GITHUB_REF_NAME'
      # An artifact does not keep file modes, which the container's build context needs.
      - run: tar -cf dist.tar dist
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: anabranch-${{ github.ref_name }}
          path: dist.tar
          if-no-files-found: error
