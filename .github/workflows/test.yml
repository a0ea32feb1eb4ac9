# The quick tests and the checks of each change. See docs/internals/ci.md.
name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: Node ${{ matrix.node }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        # The oldest supported version, and the recommended one.
        node: [20, 26]
    container:
      # On Debian, the tests download etcd and Chromium themselves.
      image: node:${{ matrix.node }}-bookworm
      # Without an init process, killed orphans stay as zombies and look alive to the tests.
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Give the checkout to the container's user, as git requires
        run: chown -R "$(id -u):$(id -g)" .
      - run: npm test
      - run: npm run check
        if: ${{ !cancelled() }}
