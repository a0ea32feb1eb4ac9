/**
 * One bit changes in the database of one member of three.
 *
 * @module
 */

import { readFile, rm } from 'node:fs/promises'
import { join as joinPath } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { base64 } from '../support/catalog-client.ts'
import { damageDatabase, databaseIn } from '../support/damage-database.ts'
import { call, REPEATED } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'

const IDS = ['n1', 'n2', 'n3']
const TEXT = 'a-value-on-a-bad-disk'
/** Large enough for the cache of answers. */
const VALUE = TEXT + '.'.repeat(20_000)
const STORED = base64(JSON.stringify(VALUE))
const READS = [`${API_BASE}/kv?prefix=key`, '/v1/kv/key', '/v1/kv/key?recurse']

test('a damaged member stops as soon as a majority differs from it, and no node keeps its data', async () => {
  await using nodes = new MemberNodes({ ROLLCALL_CLUSTER_SECRET: 'the-secret-of-three-nodes' })
  const join = await nodes.listOf(IDS)
  const get = (id: string, path: string) => call(nodes.server(id).url + path, REPEATED)
  const rollcall = async (...args: string[]) =>
    (await runCli([...args, '--server', nodes.server('n1').url])).stdout
  const untilAnswer = (id: string, path: string, part: string) =>
    until(
      `${path} of ${id} contains ${part.slice(0, 50)}`,
      async () => (await get(id, path)).text.includes(part) || undefined,
    )
  await nodes.startAll(IDS)
  await nodes.untilVoters('n1', 3)
  await nodes.putSoon('n1', 'key', VALUE)
  for (const id of IDS) await nodes.untilRead(id, 'key', VALUE)
  await until('the database of n1 has the value', async () => {
    return (await readFile(databaseIn(nodes.dataOf('n1')))).includes(TEXT) || undefined
  })
  await nodes.stopAll(IDS)
  await damageDatabase(nodes.dataOf('n1'), TEXT)

  // Two members cannot tell which of them is right, so both keep serving.
  await nodes.startAll(['n1', 'n2'], { join })
  await untilAnswer('n2', '/metrics', '\nrollcall_member_disputed 1')
  await nodes.putSoon('n1', 'with-two')
  for (const path of READS) await untilAnswer('n1', path, '"key"')

  await nodes.start('n3', { join })
  await untilAnswer('n1', '/metrics', '\nrollcall_member_damaged 1')
  for (const id of IDS) {
    await nodes.putSoon(id, 'with-three')
    for (const path of READS) await untilAnswer(id, path, STORED)
  }
  await untilAnswer('n2', '/metrics', '\nrollcall_member_disputed 0')
  await until(
    'n1 writes a backup with the right value',
    async () => (await rollcall('backup', '-')).includes(STORED) || undefined,
  )

  // A restart does not bring the member back, and a rollout does not continue with the next node.
  await nodes.server('n1').stop()
  await nodes.start('n1', { join })
  await nodes.untilRead('n1', 'key', VALUE)
  expect(await rollcall('doctor')).toMatch(/"n1" is damaged: .* \(n2, n3\).* move the folder/)
  expect((await get('n1', '/readyz?rollout=1')).status).toBe(503)

  await nodes.server('n1').stop()
  await rm(joinPath(nodes.dataOf('n1'), 'member'), { recursive: true })
  await nodes.start('n1', { join })
  await nodes.untilVoters('n1', 3)
  await nodes.untilRead('n1', 'key', VALUE)
  for (const id of IDS) await untilAnswer(id, '/metrics', '\nrollcall_member_damaged 0')
})
