/**
 * The example of `work()`, run as users do. The machine is a small server of this test.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Child } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'

const PROGRAM = ['--import', 'tsx', 'examples/sentinel-fetchers/print-metrics.ts']

test('the example prints the metrics of a machine, and its next run continues there', async () => {
  await using node = await startServer()
  // Its only line names the time that was asked for.
  await using machine = createServer(({ url = '' }, response) => {
    response.setHeader('connection', 'close').end(url.match(/\d+/g)?.join('|'))
  })
  await once(machine.listen(0, '127.0.0.1'), 'listening')
  const { port } = machine.address() as AddressInfo
  await callJson(`${node.url}/registry/machine?app=shop&ip=127.0.0.1&port=${port}&v=1.8.8`)
  const printedTimes = async (): Promise<number[][]> => {
    await using copy = new Child({ args: PROGRAM, env: { ROLLCALL_SERVER: node.url } })
    await copy.line('metrics', (line) => line.includes(`shop/127.0.0.1:${port}`) || undefined)
    await copy.stop()
    return copy.stdout.map((line) => line.match(/\d{13}/g)?.map(Number) ?? [])
  }

  const [, endMs = NaN] = (await printedTimes()).at(-1) ?? []
  const [startMs] = (await printedTimes()).at(0) ?? []
  expect(startMs).toBe(endMs + 1)
})
