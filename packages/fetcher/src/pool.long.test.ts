import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { until } from '@rollcall/runtime/testing'
import { grantShards, setUpApp } from '@rollcall/server/testing'
import { expect, onTestFinished, test } from 'vitest'
import { FolderStore } from './folder-store.ts'
import { MEMBER_VARIABLE, Pool } from './pool.ts'
import { checkpointIn } from './store.ts'
import { batchOf, createParts, line, machine, NEVER, newFolder, NOW_MS } from './testing/parts.ts'

const GROUP = 'fetchers'
const { shard: SHARD } = machine()

/** Writes its member name to a file, and fails without a hand-over when the pool stops it. */
const FAILING_FETCHER = `
  require('node:fs').writeFileSync(process.argv[1], process.env.${MEMBER_VARIABLE})
  process.stdin.on('end', () => process.exit(1)).resume()`

/** A pool whose only fetcher owns one machine. The group also has a member of another pool. */
async function setUp() {
  const registry = await setUpApp()
  for (const id of ['n2', 'n3']) registry.cluster.removeMember(id)
  const { url } = await registry.listen()
  const client = new RollcallClient({ servers: [url] })
  const parts = createParts()
  const path = newFolder()
  const store = new FolderStore({ path, keepMs: 86_400_000, maxBytes: 2 ** 30 }, parts)
  const nameFile = join(newFolder(), 'member')
  await client.groups.put(GROUP, { source: { shards: [{ id: SHARD }] } })
  const command = ['--eval', FAILING_FETCHER, nameFile]
  const place = { group: GROUP, election: 'pools', hostname: 'here', env: {}, ttlMs: undefined }
  const pool = new Pool({ ...parts, ...place, client, store, command, report: () => {} })
  const stop = new AbortController()
  const running = pool.run(stop.signal)
  const crash = () => {
    stop.abort()
    return running
  }
  onTestFinished(async () => {
    await crash()
    await Promise.all([client.close(), store[Symbol.asyncDispose]()])
    await registry[Symbol.asyncDispose]()
  })
  const joinAs = async (member: string) => {
    const { id: lease } = await client.leases.grant({ ttlMs: 60_000 })
    return client.groups.join({ group: GROUP, member }, { lease })
  }
  const name = await until(
    'the fetcher has started',
    () => (existsSync(nameFile) && readFileSync(nameFile, 'utf8')) || undefined,
  )
  const joined = await joinAs(name)
  await grantShards(registry, GROUP)
  await joinAs('another-pool')
  const [{ token } = expect.unreachable()] = (await client.groups.assignment(joined))?.shards ?? []
  return {
    client,
    crash,
    storeUpTo: (second: number) =>
      parts.during(store.open(machine(), undefined).write(batchOf([line(second)]), NEVER)),
    saveCheckpointAt: (second: number) => {
      const data = JSON.stringify(batchOf([line(second)]).progress)
      return client.groups.saveCheckpoint(joined, { shard: SHARD, token, data })
    },
  }
}

test.each([
  ['saves the position of the folder if there is no checkpoint', undefined, 20],
  ['moves an older checkpoint to the position of the folder', 10, 20],
  ['keeps a checkpoint that is ahead of the folder', 30, 30],
])('after a fetcher has crashed, the pool %s', async (_title, savedSecond, expectedSecond) => {
  const { client, crash, storeUpTo, saveCheckpointAt } = await setUp()
  await storeUpTo(20)
  if (savedSecond !== undefined) await saveCheckpointAt(savedSecond)

  await crash()

  const checkpoint = checkpointIn(await client.groups.checkpoint(GROUP, SHARD))
  expect(checkpoint?.position.atMs).toBe(NOW_MS + expectedSecond * 1_000)
})

test('the pool removes only the crashed fetcher from the group', async () => {
  const { client, crash } = await setUp()

  await crash()

  const { members } = await client.groups.get(GROUP)
  expect(members.map(({ id }) => id)).toEqual(['another-pool'])
})
