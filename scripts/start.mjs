// @ts-check
/**
 * `npm start`: installs and builds, then runs `rollcall start`, a registry with an agent.
 *
 * The options after `npm start --` are those of `rollcall server`. Ctrl-C stops it.
 *
 * @module
 */
import { Child, describeEnd, stopRequests } from './processes/child.mjs'
import { StepFailure } from './processes/run-step.mjs'
import { EXPORT_PATH, setUp } from './setup.mjs'

const COMMAND = 'packages/cli/bin/rollcall.js'
const STOP_WITHIN_MS = 15_000

process.exitCode = await start()

async function start() {
  try {
    setUp()
  } catch (error) {
    if (error instanceof StepFailure) return 1
    throw error
  }
  console.log(`To use "rollcall" in another terminal, run in this folder: ${EXPORT_PATH}`)
  const registry = new Child({
    args: [COMMAND, 'start', ...process.argv.slice(2)],
    env: { ...process.env, ROLLCALL_PARENT_PIPE: '1' },
    stdin: 'pipe',
    stdout: 'inherit',
  })
  stopRequests().addEventListener('abort', () => {
    void registry.stop({ graceMs: STOP_WITHIN_MS, to: 'leader' })
  })
  const end = await registry.ended
  if (end.code === null) process.stderr.write(`The registry ended with ${describeEnd(end)}.\n`)
  return end.code ?? 1
}
