/**
 * A node starts although its heap cannot hold both its old instances and the current ones.
 *
 * @module
 */

import { mkdirSync, rmdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { ServiceView } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { commandOf } from '../../../scripts/programs/releases.ts'
import { Cluster } from '../support/cluster.ts'
import { call, callJson, instanceUrl, registration, REPEATED, serviceUrl } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'

const PEERS = { names: ['a', 'b'], env: { NODE_OPTIONS: '--max-old-space-size=256' } }
/** Few large instances fill the heap in less time than many small ones. */
const SERVICES = 260
const PER_SERVICE = 10
const METADATA_LENGTH = 44_000
const WRITERS = 10

/** Runs `work` for each instance, with a few requests at a time. */
async function forEach(work: (service: string, id: string) => Promise<unknown>): Promise<void> {
  const writers = Array.from({ length: WRITERS }, async (_, writer) => {
    for (let n = writer; n < SERVICES * PER_SERVICE; n += WRITERS)
      await work(`s${n % SERVICES}`, `i${n}`)
  })
  await Promise.all(writers)
}

/** Repeats the request, since a node may refuse it until it has collected its garbage. */
async function register(url: string, version: string): Promise<void> {
  const body = registration({
    version,
    metadata: { large: `${url} `.padEnd(METADATA_LENGTH, version) },
  })
  const isAccepted = async () =>
    (await call(url, { method: 'PUT', body, ...REPEATED })).status < 300 || undefined
  await until('the instance is accepted', isAccepted)
}

function registerAll(url: string, version: string): Promise<void> {
  return forEach((service, id) => register(instanceUrl(url, service, id), version))
}

/** Starts two full peers, and stops `b`. `options` are those of `a`. */
async function fillAndStop(cluster: Cluster, options: { command?: string } = {}): Promise<void> {
  await Promise.all([cluster.start('a', options), cluster.start('b')])
  await registerAll(cluster.url('a'), 'old')
  await cluster.agree()
  await cluster.node('b').stop()
}

async function expectAllNew(url: string): Promise<void> {
  for (let n = 0; n < SERVICES; n += 1) {
    const { instances } = await callJson<ServiceView>(serviceUrl(url, `s${n}`), REPEATED)
    expect(instances.map(({ version }) => version)).toEqual(Array(PER_SERVICE).fill('new'))
  }
}

test.for(['0.6.0', '0.7.0', '0.8.0'] as const)(
  'a full node starts after all metadata has changed at a peer of %s',
  async (release) => {
    await using cluster = await Cluster.lay(PEERS)
    await fillAndStop(cluster, { command: await commandOf(release, () => {}) })
    await registerAll(cluster.url('a'), 'new')
    await expectAllNew((await cluster.start('b')).url)
  },
)

test('a full node starts after other instances have replaced all of its own', async () => {
  await using cluster = await Cluster.lay(PEERS)
  await fillAndStop(cluster)
  await forEach(async (service, id) => {
    const url = instanceUrl(cluster.url('a'), service, id)
    await call(url, { method: 'DELETE', ...REPEATED })
    await register(`${url}-next`, 'new')
  })
  await expectAllNew((await cluster.start('b')).url)
})

test('a full node starts beside a peer whose instances are all outdated', async () => {
  await using cluster = await Cluster.lay(PEERS)
  await fillAndStop(cluster)
  await registerAll(cluster.url('a'), 'new')
  await cluster.node('a').stop()
  await cluster.start('b')
  await cluster.start('a')
  await cluster.agree()
  await expectAllNew(cluster.url('b'))
})

test('a full node starts with a journal that has changed every instance of its snapshot', async () => {
  await using before = await startServer({ env: PEERS.env })
  await registerAll(before.url, 'old')
  const snapshot = join(before.data, 'instances.ndjson')
  const metadataBytes = SERVICES * PER_SERVICE * METADATA_LENGTH
  const isFull = () => statSync(snapshot).size > metadataBytes || undefined
  // The write of a snapshot rests for nine tenths of its time.
  await until('the snapshot is full', isFull, { withinMs: 600_000 })
  // A folder in the place of the unfinished snapshot prevents further snapshots.
  await until(
    'no snapshot is being written',
    () => mkdirSync(`${snapshot}.tmp`, { recursive: true }),
    { withinMs: 600_000 },
  )
  await registerAll(before.url, 'new')
  await before.stop()
  rmdirSync(`${snapshot}.tmp`)
  await using after = await startServer({ env: PEERS.env, data: before.data })
  await expectAllNew(after.url)
}, 900_000)
