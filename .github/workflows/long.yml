# All tests, with faults and random seeds. See docs/internals/ci.md.
name: Long run

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    # scripts/test.mjs stops the tests after 80 minutes, and then prints its summary.
    timeout-minutes: 100
    container:
      # The tests download two releases of etcd from Debian's archive.
      image: node:26-bookworm
      # The tests mount small disks and create namespaces, which a default container forbids.
      options: --init --privileged
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests build earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - name: Give the checkout to the container's user, as git requires
        run: chown -R "$(id -u):$(id -g)" .
      - name: Install the ip command
        run: apt-get update && apt-get install --yes --no-install-recommends iproute2
      - name: Install micromamba, which downloads the other versions of Node
        uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Check that the container may create a network namespace
        run: unshare --map-root-user --net ip link set lo up
      - run: npm run test:long
      - run: npm run test:long -- node-20 node-22 node-24
