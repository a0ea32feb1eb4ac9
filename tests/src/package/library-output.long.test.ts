/** Libraries and Node.js report problems while a node runs. */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'

/** Runs in the process of the node. */
const LIBRARY = `
process.on('SIGUSR2', () => {
  process.emitWarning('This is deprecated.', 'DeprecationWarning')
  console.error(new Error('of a library'))
})
process.on('SIGWINCH', () => {
  throw new TypeError('of a bug')
})`

test('the log contains their messages, each as one line of JSON', async () => {
  const env = { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(LIBRARY)}` }
  await using server = await startServer({ env })
  const entry = (msg: string) =>
    until(`the log contains "${msg}"`, () => server.stderr.find((line) => line.includes(msg)))
  server.child.signal('SIGUSR2')
  expect(await entry('Node.js reported a warning')).toContain('This is deprecated.')
  expect(await entry('a library reported a problem')).toContain('Error: of a library\\n    at ')
  server.child.signal('SIGWINCH')
  expect(await entry('the process failed; this is a bug')).toContain('TypeError')
  expect(await server.child.waitForEnd()).toMatchObject({ code: 1 })
  expect(server.stderr.filter((line) => !line.startsWith('{"level":'))).toEqual([])
})
