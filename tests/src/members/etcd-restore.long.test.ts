/**
 * Restores of a shared catalog in etcd are atomic: after any failure it has the old content or the
 * new, and nothing else stays in etcd.
 *
 * @module
 */

import type { RestoreStatus } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { askEtcd, EtcdMembers } from '@rollcall/server/testing'
import { beforeAll, describe, expect, test } from 'vitest'
import { backupFile, type BackupContent } from '../support/backup-file.ts'
import { CatalogClient, done } from '../support/catalog-client.ts'
import { held as heldOf, MOMENTS, OLD, untilIdle } from '../support/restore-moments.ts'
import { Restoring, restoreWhole } from '../support/restoring.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const NEW: BackupContent = { prefix: 'new/', keys: 15_000, value: 'n'.repeat(150) }

const newFile = backupFile(NEW)
const held = (client: CatalogClient) => heldOf(client, NEW)

/** Each test leaves a node that runs and has the old content, for the next one. */
describe('a node that is killed', () => {
  let etcd: EtcdMembers
  let witness: Server
  let server: Server

  beforeAll(async () => {
    etcd = await EtcdMembers.start({ members: 1 })
    witness = await nodeOn(etcd, 'n2')
    server = await nodeOn(etcd, 'n1')
    await fill(server.url)
    return async () => {
      for (const part of [server, witness, etcd]) await part[Symbol.asyncDispose]()
    }
  })

  test.each(MOMENTS)(
    'when it $name leaves exactly the old or the new content',
    async ({ reach, leaves }) => {
      await using other = new CatalogClient(witness.url)
      await untilIdle(server.url)
      {
        await using killed = server
        await using restoring = new Restoring(killed.url, newFile.length)
        await reach(restoring, newFile)
        await killed.kill9()
      }
      // After a restart, the node removes its leftovers at once.
      server = await nodeOn(etcd, 'n1')
      await using client = new CatalogClient(server.url)
      const found = await held(client)
      expect(leaves).toContain(found)
      await untilHeld(other, found)
      await untilOnly(etcd, found === 'old' ? OLD.keys : NEW.keys)
      done(await other.put('after', 'it'))
      await fill(server.url)
      for (const node of [client, other]) await untilHeld(node, 'old')
      await untilOnly(etcd, OLD.keys)
    },
  )
})

test.concurrent('another node can restore after a node was killed during a restore', async () => {
  await using etcd = await EtcdMembers.start({ members: 1 })
  await using witness = await nodeOn(etcd, 'n2')
  await using other = new CatalogClient(witness.url)
  {
    await using server = await nodeOn(etcd, 'n1')
    await fill(server.url)
    await using restoring = new Restoring(server.url, newFile.length)
    await sendUntilWriting(restoring)
    await server.kill9()
  }
  expect(await held(other)).toBe('old')
  expect((await restoreWhole(witness.url, newFile)).body).toMatchObject({ code: 'unavailable' })
  await untilRestored(witness)
  expect(await held(other)).toBe('new')
  await untilOnly(etcd, NEW.keys)
})

test.concurrent('a restore succeeds if a member of etcd is killed during it', async () => {
  await using etcd = await EtcdMembers.start({ members: 3 })
  await using server = await nodeOn(etcd, 'n1')
  await using client = new CatalogClient(server.url)
  await fill(server.url)
  await using restoring = new Restoring(server.url, newFile.length)
  await sendUntilWriting(restoring)
  const [first] = etcd.members
  await first?.kill()
  expect(await restoring.answer()).toMatchObject({ status: 200 })
  await untilHeld(client, 'new')
  await untilIdle(server.url)
  first?.start()
  done(await client.put('after', 'it'))
})

test.concurrent('a restore without a majority fails and keeps the old content, and a later one succeeds', async () => {
  await using etcd = await EtcdMembers.start({ members: 3 })
  await using server = await nodeOn(etcd, 'n1')
  await using client = new CatalogClient(server.url)
  await fill(server.url)
  {
    await using restoring = new Restoring(server.url, newFile.length)
    await sendUntilWriting(restoring)
    const stopped = etcd.members.slice(0, 2)
    for (const member of stopped) member.signal('SIGSTOP')
    expect((await restoring.answer()).body).toMatchObject({ code: 'unavailable' })
    for (const member of stopped) member.signal('SIGCONT')
  }
  const isWritten = async () =>
    (await client.put('old/0000000', OLD.value)).kind === 'done' || undefined
  await until('it takes writes again', isWritten)
  expect(await held(client)).toBe('old')
  await untilRestored(server)
  await untilHeld(client, 'new')
  await untilOnly(etcd, NEW.keys)
})

function nodeOn(etcd: EtcdMembers, id: string): Promise<Server> {
  return startServer({ args: ['--id', id, '--etcd', etcd.endpoints.join(',')] })
}

async function fill(url: string): Promise<void> {
  expect(await restoreWhole(url, backupFile(OLD))).toMatchObject({ status: 200 })
}

const hasWritten = ({ state, progress }: RestoreStatus) =>
  state === 'writing' && (progress ?? 0) > 0.2

async function sendUntilWriting(restoring: Restoring): Promise<void> {
  restoring.send(newFile)
  await restoring.untilIt('has written some', hasWritten)
}

/** Retries until the lock of a killed or isolated node is free. */
async function untilRestored({ url }: Server): Promise<void> {
  const restored = async () => (await restoreWhole(url, newFile)).status === 200 || undefined
  await until('it is restored', restored, { everyMs: 1_000 })
}

/** A node learns of a restore through its watch and then reloads the content. */
async function untilHeld(client: CatalogClient, content: 'old' | 'new'): Promise<void> {
  const isThere = async () => {
    const found = await held(client).catch(() => undefined)
    return found === content || undefined
  }
  await until(`it holds the ${content}`, isThere)
}

/** Waits until etcd has exactly this many content keys, of any generation. */
async function untilOnly(etcd: EtcdMembers, keys: number): Promise<void> {
  const [url = ''] = etcd.endpoints
  const span = { key: base64('/rollcall/0'), range_end: base64('/rollcall/:'), count_only: true }
  const isOnly = async () => {
    const { count } = await askEtcd(url, 'kv/range', span)
    return Number(count) === keys || undefined
  }
  await until('nothing else is left in etcd', isOnly)
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64')
}
