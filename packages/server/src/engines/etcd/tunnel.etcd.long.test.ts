import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hasCode } from '@rollcall/protocol/errors'
import { silentLog, start, systemClock, systemRandom } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { etcdProgram } from '../../../../../scripts/programs/etcd.mjs'
import type { Batch } from '../../catalog/engine.ts'
import { TunnelAcceptor } from '../../http/members/tunnel-acceptor.ts'
import { Tunnel } from '../../http/members/tunnel.ts'
import { issueCertificate } from '../../security/index.ts'
import { doAll, inShort, put } from '../../testing/engine-contract/storage.ts'
import { setUpApp } from '../../testing/index.ts'
import { openEtcdEngine } from './index.ts'
import { OwnMember } from './member/own-member.ts'

const parts = { clock: systemClock, random: systemRandom, log: silentLog }
const place = () => ({ zone: 'z1', cluster: '' })
const never = new AbortController().signal
const pause = (ms: number) => systemClock.sleep(ms, never)

async function startMember() {
  const root = mkdtempSync(join(tmpdir(), 'rollcall-tunnel-'))
  const port = await freePort()
  const raft = `127.0.0.1:${port}`
  const member = new OwnMember({
    name: 'far',
    folder: join(root, 'member'),
    sockets: root,
    listen: raft,
    advertise: raft,
    program: () => Promise.resolve(etcdProgram()),
    ...parts,
  })
  onTestFinished(async () => {
    await member.close()
    rmSync(root, { recursive: true, force: true })
  })
  await member.begin({ kind: 'found', token: 'one' })
  return member
}

/** Two nodes that lead to one member, and an engine that only reaches it through them. */
async function setUp() {
  const member = await startMember()
  const certificate = await issueCertificate('the secret of this cluster', ['127.0.0.1'])
  const nodes = await Promise.all(
    ['far', 'other'].map(async (node) => {
      const options = {
        node,
        place,
        member: () => member.url,
        isCertificateRequired: true,
      }
      const acceptor = new TunnelAcceptor({ ...options, clock: systemClock, log: silentLog })
      const app = await setUpApp({
        certificate: () => Promise.resolve(certificate),
        peers: [acceptor],
      })
      let connections = 0
      app.app.server.on('connection', () => (connections += 1))
      const { port } = await app.listen()
      return {
        address: `127.0.0.1:${port}`,
        connections: () => connections,
        stop: () => app[Symbol.asyncDispose](),
      }
    }),
  )
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-tunnel-'))
  const tunnel = await Tunnel.open({
    folder,
    place,
    addresses: () => nodes.map(({ address }) => address),
    certificate,
    ...parts,
  })
  const access = { endpoints: [tunnel.url] }
  const engine = await openEtcdEngine({ ...parts, prefix: '/tunnel', node: 'n1', access })
  const running = start(engine)
  onTestFinished(async () => {
    await running[Symbol.asyncDispose]()
    await tunnel[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true, force: true })
    for (const { stop } of nodes) await stop()
  })
  const [far, other] = nodes
  if (!far || !other) throw new Error('there are two nodes')
  return { engine, far, other }
}

test('an engine uses the member of another node, and of the next when that node stops', async () => {
  const { engine, far, other } = await setUp()
  const lease = await engine.leases.grant({ ttlMs: 5_000 })
  const { revision: from } = await doAll(engine, put('leased', '', lease.id))
  const stop = new AbortController()
  const seen: Batch[] = []
  const watching = (async () => {
    while (!stop.signal.aborted) {
      try {
        const next = (seen.at(-1)?.revision ?? from) + 1
        for await (const batches of engine.watch(next, stop.signal)) seen.push(...batches)
      } catch (error) {
        if (!hasCode(error, 'unavailable')) throw error
        await pause(20)
      }
    }
  })()
  const keeping = (async () => {
    while (!stop.signal.aborted) {
      expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
      await pause(500)
    }
  })()

  let done = 0
  const countTo = async (end: number) => {
    while (done < end) {
      try {
        await doAll(engine, put('count', String(done + 1)))
        done += 1
      } catch (error) {
        if (!hasCode(error, 'unavailable')) throw error
        await pause(20)
      }
    }
  }
  await countTo(100)
  expect(other.connections()).toBe(0)
  const stopping = far.stop()
  await countTo(200)
  await stopping
  expect(other.connections()).toBeGreaterThan(0)
  const changes = () => seen.flatMap((batch) => inShort(batch).slice(1))
  while (changes().at(-1) !== '+count=200') await pause(20)
  stop.abort()
  await Promise.all([watching, keeping])
  expect(changes()).toEqual(Array.from({ length: 200 }, (_, at) => `+count=${at + 1}`))
})

test('keeps an idle connection', async () => {
  const { engine, far, other } = await setUp()
  await doAll(engine, put('a'))
  const before = far.connections()
  // Longer than the interval of pings and the wait for their answers.
  await pause(9_000)
  await doAll(engine, put('b'))
  expect([far.connections(), other.connections()]).toEqual([before, 0])
})
