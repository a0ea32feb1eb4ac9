import { once } from 'node:events'
import { createServer } from 'node:http'
import type { ListenOptions } from 'node:net'
import { join } from 'node:path'
import { FakeClock, freePort, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { PEER_NAME } from './client-socket.ts'
import { FillerCheck } from './filler-check.ts'

async function serve(address: ListenOptions, body: unknown) {
  const server = createServer((_, response) => response.end(JSON.stringify(body)))
  await once(server.listen(address), 'listening')
  onTestFinished(() => void server.close())
  return server
}

/** The raft APIs of this node's member and of another member with this version. */
async function setUp(etcdserver: string) {
  const folder = await temporaryFolder()
  onTestFinished(() => folder[Symbol.asyncDispose]())
  const port = await freePort()
  const versions = { etcdserver, etcdcluster: '3.5.0' }
  const other = await serve({ host: '127.0.0.1', port }, versions)
  const members = [{ id: 2, peerURLs: [`http://127.0.0.1:${port}`] }]
  await serve({ path: join(folder.path, PEER_NAME) }, members)
  const clock = new FakeClock()
  return { check: new FillerCheck({ sockets: folder.path, clock }), versions, other, clock }
}

test.for([
  ['3.5.3', '3.5.16', false],
  ['3.5.16', '3.5.4', false],
  ['3.5.2', '3.5.5', true],
  ['3.5.30', '3.5.40', true],
] as const)('etcd %s beside %s gets fillers: %s', async ([own, other, isAllowed]) => {
  const { check } = await setUp(other)
  expect(await check.allows(own)).toBe(isAllowed)
})

test('notices after ten seconds that the other member was updated', async () => {
  const { check, versions, clock } = await setUp('3.5.4')
  await check.allows('3.5.16')
  versions.etcdserver = '3.5.16'
  expect(await check.allows('3.5.16')).toBe(false)
  await clock.advance(10_000)
  expect(await check.allows('3.5.16')).toBe(true)
})

test('a member that is down does not prevent fillers', async () => {
  const { check, other } = await setUp('3.5.4')
  await once(other.close(), 'close')
  expect(await check.allows('3.5.16')).toBe(true)
})
