/**
 * Instances that have ended do not fill a node with a small heap.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { call, instanceUrl, registration } from '../support/http.ts'
import { metric } from '../support/metrics.ts'
import { startServer } from '../support/spawn-server.ts'

const CLIENTS = 20
/** Together, their metadata would fill 40 % of the heap. */
const ROUNDS = 71

test('a node serves others after one team has churned instances with large metadata', async () => {
  await using server = await startServer({ env: { NODE_OPTIONS: '--max-old-space-size=160' } })
  const { url } = server
  const statusOf = async (method: 'PUT' | 'DELETE', target: string, body?: unknown) =>
    (await call(target, { method, body, isRepeated: true })).status
  const session = systemClock.wallMs()
  const ended = instanceUrl(url, 'web', 'ended')
  await statusOf('PUT', ended, registration({ session }))
  await statusOf('DELETE', ended)

  const large = registration({ metadata: { text: 'x'.repeat(45_000) } })
  const churn = async (_: unknown, client: number): Promise<void> => {
    for (let round = 0; round < ROUNDS; round += 1) {
      const target = instanceUrl(url, 'team', `i${client}-${round}`)
      expect(await statusOf('PUT', target, large)).toBe(201)
      expect(await statusOf('DELETE', target)).toBe(204)
    }
  }
  await Promise.all(Array.from({ length: CLIENTS }, churn))

  expect(await statusOf('PUT', `${url}${API_BASE}/kv/other`, 'x')).toBe(200)
  expect(await statusOf('PUT', `${url}/v1/session/create`, {})).toBe(200)
  expect(await statusOf('PUT', instanceUrl(url, 'web', 'new'), registration())).toBe(201)
  expect(await statusOf('PUT', ended, registration({ session }))).toBe(409)
  const kept = await metric(url, 'rollcall_memory_working_bytes{part="tombstones"}')
  expect(kept).toBeLessThan(5 * 1_024 ** 2)
  expect(await metric(url, 'rollcall_tombstones')).toBe(CLIENTS * ROUNDS + 1)
})
