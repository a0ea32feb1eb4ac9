import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Diagnosis } from '@rollcall/protocol'
import { seededRandom, silentLog, start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { loadConfig } from '../config/index.ts'
import { accessText, as } from '../testing/index.ts'
import { RegistryNode } from './node.ts'

async function setUp(clock = systemClock) {
  const data = await mkdtemp(join(tmpdir(), 'rollcall-safekeeping-'))
  onTestFinished(() => rm(data, { recursive: true }))
  const [access, backupDir] = [join(data, 'access.yaml'), join(data, 'backups')]
  await writeFile(access, accessText({ ops: [{ area: 'operator', prefix: '', may: 'read' }] }))
  const flags = { data, access, backupDir, http: '127.0.0.1:0', engine: 'memory' }
  const { config } = loadConfig({ flags, env: {}, readFile: () => '', hostname: 'n1' })
  let url: string | undefined
  const parts = { config, clock, random: seededRandom(1), log: silentLog }
  const node = new RegistryNode({ ...parts, onReady: (at) => (url = at) })
  const untilReady = async () => `${await until('the node is ready', () => url)}/registry/v1`
  return { data, backupDir, node, untilReady }
}

test('a node with an access file logs its last request before it stops, and makes a backup', async () => {
  const { data, backupDir, node, untilReady } = await setUp()
  {
    await using _node = start(node)
    const api = await untilReady()
    const names = () => readdir(backupDir).catch((): string[] => [])
    await until('a backup exists', async () =>
      (await names()).find((one) => one.endsWith('.ndjson')),
    )
    const { checks } = (await (await fetch(`${api}/doctor`, as('ops'))).json()) as Diagnosis
    expect(checks).toEqual(expect.arrayContaining(['audit', 'backups']))
    await (await fetch(`${api}/services`, as('wrong'))).text()
  }
  const lines = (await readFile(join(data, 'audit.log'), 'utf8')).trimEnd().split('\n')
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { node: 'n1', operation: 'access.load' },
    { node: 'n1', result: 'unauthenticated' },
  ])
})

test('doctor reports a write and a token that are refused for a minute, and no other refusal', async () => {
  let skippedMs = 0
  const monotonicMs = () => systemClock.monotonicMs() + skippedMs
  const { node, untilReady } = await setUp({ ...systemClock, monotonicMs })
  await using _node = start(node)
  const api = await untilReady()
  const refuse = async (method: string, key: string, principal = 'ops') =>
    (await fetch(`${api}/kv/${key}`, { method, ...as(principal) })).text()
  const refusals = async () => {
    const { risks } = (await (await fetch(`${api}/doctor`, as('ops'))).json()) as Diagnosis
    return risks.flatMap(({ check, message }) => (check === 'refusals' ? message : []))
  }
  for (const key of ['program', 'program', 'program', 'person']) await refuse('DELETE', key)
  for (const _ of [1, 2]) await Promise.all([refuse('GET', 'read'), refuse('DELETE', 'a', 'wrong')])
  expect(await refusals()).toEqual([])
  skippedMs = 60_000
  for (const key of ['program', 'person']) await refuse('DELETE', key)
  await Promise.all([refuse('GET', 'read'), refuse('DELETE', 'a', 'wrong')])
  expect(await refusals()).toEqual([
    expect.stringContaining(
      'refused 4 times, last from 127.0.0.1: The principal "ops" may not write the key "program"',
    ),
    expect.stringContaining('n1 refused 3 requests from 127.0.0.1, whose token is wrong'),
  ])
})
