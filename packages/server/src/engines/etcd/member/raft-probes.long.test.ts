import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { start } from '@rollcall/runtime'
import { collectGarbage, FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { RaftProbes } from './raft-probes.ts'

test('reports a member that never answers as failed, also after a garbage collection', async () => {
  const sockets: Socket[] = []
  const silent = createServer((socket) => sockets.push(socket.resume())).listen(0, '127.0.0.1')
  onTestFinished(() => void silent.close())
  await once(silent, 'listening')
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`
  const member = { ID: '1', name: 'a', peerURLs: [url], clientURLs: [], isLearner: false }
  const clock = new FakeClock()
  const probes = new RaftProbes({ tls: undefined, clock, members: () => [member] })
  await using _ = start(probes)

  for (const round of [0, 1]) {
    await until('the member is asked', () => sockets[round])
    await collectGarbage()
    await clock.advance(1_000)
    await until('the question ends', () => sockets[round]?.closed || undefined)
    await clock.advance(1_000)
  }

  expect(probes.view()).toMatchObject([{ state: 'failed' }])
})
