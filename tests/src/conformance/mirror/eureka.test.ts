/**
 * Statuses and metadata of copies in the real Eureka, also of those that release 0.3.0 has made.
 *
 * @module
 */

import type { Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { EUREKA_UNCACHED, startEureka, type Eureka } from '../../../../bench/src/tools/eureka.ts'
import { commandOf } from '../../../../scripts/programs/releases.ts'
import { mirrorWords, registryAt, startMirror, type Pair } from '../../support/mirror.ts'
import { startCli } from '../../support/run-cli.ts'
import { startServer, type Server } from '../../support/spawn-server.ts'
import { becomes } from '../steps.ts'

const timeout = 600_000
const METADATA = { 团队: 'pay', 区域: 'east', 'prometheus.io/scrape': 'true', '1 a': '😀' }

interface Instance {
  instanceId: string
  status: string
  metadata: Record<string, string>
}

let eureka: Eureka
let rollcall: Server
let pair: Pair
beforeAll(async () => {
  eureka = await startEureka('any', EUREKA_UNCACHED)
  rollcall = await startServer()
  const [own, other] = [registryAt('eureka', rollcall.url), registryAt('eureka', eureka.url)]
  pair = { system: 'eureka', own, other }
}, timeout)
afterAll(() => Promise.all([eureka[Symbol.asyncDispose](), rollcall[Symbol.asyncDispose]()]))

/** Returns the status and the metadata of the only copy, without its mark. */
async function copyIn({ url }: { url: string }, service: string) {
  const get = async <T>(path: string) => {
    const headers = { accept: 'application/json' }
    const answer = await fetch(`${url}/eureka/apps/${service.toUpperCase()}${path}`, { headers })
    return (await answer.json()) as T
  }
  const { application } = await get<{ application: { instance: Instance[] } }>('')
  const ids = application.instance.map(({ instanceId }) => instanceId)
  const copies = ids.filter((id) => id.includes('-mirror-'))
  expect(copies).toHaveLength(1)
  // Eureka keeps a list that it encodes during a write for three minutes. This route has no cache.
  const { instance } = await get<{ instance: Instance }>(`/${copies.join()}`)
  const { 'rollcall-mirror': _mark, ...metadata } = instance.metadata
  return { status: instance.status, metadata }
}

function untilWritten(mirror: Child, count: number): Promise<void> {
  return becomes(() => Promise.resolve(mirror.stdout.length), count)
}

const STATUSES = ['UP', 'OUT_OF_SERVICE', 'DOWN', 'STARTING']

test.each(STATUSES)('a copy that began as %s follows each change', { timeout }, async (first) => {
  const service = `began-${STATUSES.indexOf(first)}`
  const set = async (status: string) => {
    await pair.own.register({ service, id: 'a', port: 80, status })
    await becomes(() => copyIn(eureka, service), { status, metadata: {} })
  }
  await pair.own.register({ service, id: 'a', port: 80, status: first })
  await using mirror = startMirror(pair, '--service', service)
  await untilWritten(mirror, 1)
  await set(first)

  for (const from of STATUSES) {
    for (const to of STATUSES) await set(from).then(() => set(to))
  }

  expect(mirror.stderr).toHaveLength(1)
})

test('keys stay as they are, unless they would break the XML of all', { timeout }, async () => {
  const app = { service: 'keys', id: 'a', port: 80 }
  await pair.own.register({ ...app, metadata: { ...METADATA, 'a:b': 'x\u0001\uFFFF', a_b: 'y' } })
  await pair.other.register({ ...app, service: 'back', metadata: { ...METADATA, 'a:b': 'x' } })

  await using mirror = startMirror(pair, '--service', 'keys,back')

  await untilWritten(mirror, 2)
  const { metadata } = await copyIn(eureka, 'keys')
  expect(metadata).toMatchObject({ ...METADATA, a_b: 'y' })
  expect(Object.entries(metadata)).toContainEqual([expect.stringMatching(/^a_b-/), 'x  '])
  expect((await copyIn(rollcall, 'back')).metadata).toEqual({ ...METADATA, 'a:b': 'x' })
  const xml = await (await fetch(`${eureka.url}/eureka/apps/KEYS`)).text()
  expect(xml).toContain('<团队>pay<')
  // An undeclared namespace, or a reference to a character that XML forbids.
  expect(xml).not.toMatch(/<[^\s>]*:|&#x(1|ffff);/)
})

test('repairs the copies of release 0.3.0, and writes no others', { timeout }, async () => {
  const command = await commandOf('0.3.0', (line) => process.stderr.write(`${line}\n`))
  const stuck = { service: 'old-stuck', id: 'a', port: 80 }
  const renamed = { service: 'old-keys', id: 'a', port: 80, metadata: METADATA }
  await pair.own.register({ ...stuck, status: 'OUT_OF_SERVICE' })
  await pair.own.register({ ...stuck, service: 'old-fine', metadata: { 'management.port': '81' } })
  await Promise.all([pair.own.register(renamed), pair.other.register(renamed)])
  const words = [...mirrorWords(pair), '--service', 'old-*', '--interval', '200ms']
  await using old = startCli(words, {}, { command })
  await untilWritten(old, 4)
  await pair.own.register(stuck)
  await untilWritten(old, 5)
  await old.stop()
  const copies = () =>
    Promise.all([
      copyIn(eureka, 'old-stuck'),
      copyIn(eureka, 'old-keys'),
      copyIn(rollcall, 'old-keys'),
    ])
  const damaged = { metadata: { __: expect.any(String) as string } }
  expect(await copies()).toMatchObject([{ status: 'OUT_OF_SERVICE' }, damaged, damaged])

  await using mirror = startCli(words)

  const whole = { status: 'UP', metadata: METADATA }
  await becomes(copies, [{ status: 'UP', metadata: {} }, whole, whole])
  await becomes(
    () => Promise.resolve(mirror.stdout.map((line) => line.split(' a-')[0]).sort()),
    ['Eureka: update OLD-KEYS', 'Eureka: update OLD-STUCK', 'Rollcall: update OLD-KEYS'],
  )
})
