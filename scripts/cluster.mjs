// @ts-check
/**
 * `npm run cluster`: installs and builds, then runs three nodes on this machine, which form a
 * cluster. Their data is in `.rollcall/cluster`. Ctrl-C stops them.
 *
 * @module
 */
import { Child, stopRequests } from './child.mjs'
import { StepFailure } from './run-step.mjs'
import { fetchProgram, setUp } from './setup.mjs'

const COMMAND = 'packages/cli/bin/rollcall.js'
const STOP_WITHIN_MS = 15_000
const ALL = '127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003'

process.exitCode = await runCluster()

async function runCluster() {
  try {
    setUp()
    fetchProgram('etcd')
  } catch (error) {
    if (error instanceof StepFailure) return 1
    throw error
  }
  const nodes = [1, 2, 3].map(
    (number) =>
      new Child({
        args: [COMMAND, 'server', ...optionsOf(number)],
        env: { ...process.env, ROLLCALL_PARENT_PIPE: '1' },
        stdin: 'pipe',
        stdout: 'inherit',
      }),
  )
  const stop = () =>
    Promise.all(nodes.map((node) => node.stop({ graceMs: STOP_WITHIN_MS, to: 'leader' })))
  stopRequests().addEventListener('abort', () => void stop())
  const first = await Promise.race(nodes.map(({ ended }) => ended))
  await stop()
  return first.code ?? 1
}

/** @param {number} number */
function optionsOf(number) {
  const options = {
    '--id': `node0${number}`,
    '--http': `127.0.0.1:800${number}`,
    '--raft': `127.0.0.1:810${number}`,
    '--data': `.rollcall/cluster/n${number}`,
    '--join': ALL,
  }
  return Object.entries(options).flat()
}
