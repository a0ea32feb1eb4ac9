/**
 * The catalog keeps all confirmed writes when its node is killed under load at a random moment.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { temporaryFolder, testSeed } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runCrashRounds } from '../support/catalog-crash/rounds.ts'
import { complaintsIn } from '../support/complaints.ts'
import { startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const ROUNDS = 10
const SEED = testSeed()

test(`keeps all confirmed writes after a kill at a random moment (SEED=${SEED})`, async () => {
  await using folder = await temporaryFolder()
  const data = folder.path
  const report = await runCrashRounds({
    seed: SEED,
    rounds: ROUNDS,
    start: async () => {
      const server = await startServer({ data })
      const { url } = server
      return {
        url,
        kill9: () => server.kill9(),
        complaints: () => complaintsIn(server.stderr),
        [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
      }
    },
    startAndKill: async (afterMs) => {
      await using child = startCli(['server', '--http', '127.0.0.1:0', '--data', data])
      await systemClock.sleep(afterMs, new AbortController().signal)
      await child.kill9()
    },
  })
  expect({ seed: SEED, problems: report.problems }).toEqual({ seed: SEED, problems: [] })
  expect(report.confirmed).toBeGreaterThan(ROUNDS)
})
