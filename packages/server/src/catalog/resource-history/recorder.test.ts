import { RegistryError } from '@rollcall/protocol'
import { describe, expect, test, vi } from 'vitest'
import { backupOf, inPieces } from '../../testing/catalog/backup-files.ts'
import type { Commit } from '../engine.ts'
import { noise, setUp, type } from './testing/set-up.ts'

test('a write and its record are one commit, with the author and the values', async () => {
  await using t = await setUp()
  await t.add('web-1', { rack: 'r1', owner: 'ann' })
  const before = t.catalog.status().revision
  const author = { principal: 'staff', bearer: { subject: 's@issuer', user: 'bob' } }

  await t.resources.merge({ type, id: 'id-web-1' }, { rack: 'r2', owner: null }, author)

  expect(t.catalog.status().revision).toBe(before + 1)
  expect((await t.list())[0]).toEqual({
    id: expect.stringMatching(/^[0-9a-f]{12}$/),
    at: Math.floor(t.clock.wallMs()),
    origin: 'client',
    principal: 'staff',
    subject: 's@issuer',
    user: 'bob',
    counts: [{ action: 'update', type, count: 1 }],
    hasGap: false,
    edits: [
      {
        action: 'update',
        type,
        ns: 'a',
        id: 'id-web-1',
        key: 'web-1',
        before: { rack: 'r1', owner: 'ann' },
        after: { rack: 'r2', owner: null },
      },
    ],
  })
})

test('a write that changes nothing or is refused has no record', async () => {
  await using t = await setUp()
  await t.add('web-1', { rack: 'r1' })

  await t.resources.merge({ type, id: 'id-web-1' }, { rack: 'r1' })
  await expect(t.add('web-1')).rejects.toMatchObject({ code: 'already_exists' })

  expect(await t.storedKeys()).toHaveLength(2)
})

test('writes with one id are one change, but only those of one author', async () => {
  await using t = await setUp()
  const change = 'c'.repeat(64)
  const bearer = { subject: 's@issuer' }
  const authors = [{ principal: 'ann' }, { principal: 'bob' }, { principal: 'ann', bearer }]
  for (const round of [1, 2])
    for (const [at, author] of authors.entries())
      await t.add(`m${at}-${round}`, {}, { ...author, change })

  const changes = await t.list()

  expect(changes.map(({ edits }) => edits.map(({ key }) => key).join())).toEqual([
    'm2-1,m2-2',
    'm1-1,m1-2',
    'm0-1,m0-2',
  ])
  expect(changes.map(({ id }) => id === change)).toEqual([false, false, true])
  expect(changes.every(({ id, hasGap }) => id.length <= 64 && !hasGap)).toBe(true)
})

test("the node's removal of a machine is recorded, and its registration is not", async () => {
  await using t = await setUp()
  const { machines } = t.catalog
  const report = { hostname: 'web-1', id: 'web-1', ip: '10.0.0.1', atMs: 1 }
  const reported = { ...report, isReachable: true, isListedIn: () => false }
  await machines.register('web-1', { ip: '10.0.0.1' }, { report: reported })
  await machines.merge('web-1', { status: 'dead' })
  await machines.remove('web-1')

  expect(await t.list()).toMatchObject([
    { origin: 'node', edits: [{ action: 'delete', ns: 'pool', ipFromAgent: true }] },
  ])
})

test('a deleted namespace leaves its resources and templates in the history', async () => {
  await using t = await setUp()
  await t.catalog.namespaces.create('', { name: 'branch', kind: 'inner' })
  await t.resources.add({ type: 'alarm', ns: 'a' }, { properties: { name: 'disk' } })
  await t.resources.add(
    { type: 'note', ns: 'branch', template: true },
    { id: 'n', properties: { a: '' } },
  )

  for (const path of ['a', 'b', 'branch'])
    await t.catalog.namespaces.delete(path, { principal: 'ann' })

  expect((await t.list()).slice(0, 3)).toMatchObject([
    { principal: 'ann', edits: [{ action: 'delete', template: true, ns: 'branch', id: 'n' }] },
    { deletedNamespaces: [{ path: 'b' }], edits: [] },
    { edits: [{ action: 'delete', ns: 'a', key: 'disk', before: { name: 'disk' } }] },
  ])
})

test('the restore of a subtree is one change', async () => {
  await using t = await setUp()
  await t.add('web-1')
  const file = await backupOf(t.engine)
  await t.resources.delete({ type, id: 'id-web-1' })
  await t.add('web-2', {}, { ns: 'b' })

  await t.catalog.subtrees.restore(inPieces(file), { ns: '', principal: 'ann' })

  expect((await t.list())[0]).toMatchObject({
    principal: 'ann',
    edits: [
      { action: 'add', key: 'web-1' },
      { action: 'delete', key: 'web-2' },
    ],
  })
})

describe('the history refuses no write', () => {
  const large = (count: number) =>
    Array.from({ length: count }, (_, at) => ({
      add: { ns: 'a', properties: { hostname: `m${at}`, note: noise(60_000) } },
    }))

  /** Makes the engine refuse the commits for which `isRefused` holds. */
  function refuse(
    { engine }: Awaited<ReturnType<typeof setUp>>,
    code: 'engine_full' | 'limit_exceeded',
    isRefused: (commit: Commit) => boolean,
  ) {
    const commit = engine.commit.bind(engine)
    vi.spyOn(engine, 'commit').mockImplementation(async (one) => {
      if (isRefused(one)) throw new RegistryError(code, 'A test has refused the commit.')
      return commit(one)
    })
  }

  test('that fills its commit, and has all its values', async () => {
    await using t = await setUp()
    const operations = large(17)

    await t.resources.batch(type, operations)

    const [{ id, hasGap } = expect.unreachable()] = await t.list()
    const { change } = await t.history.get(id, { limit: 100 })
    expect(hasGap).toBe(false)
    expect(change.edits.map(({ after }) => after)).toEqual(
      operations.map(({ add }) => add.properties),
    )
  })

  test('and stores nothing for one that is too large by itself', async () => {
    await using t = await setUp()

    const written = t.resources.batch(type, large(20))

    await expect(written).rejects.toMatchObject({ code: 'limit_exceeded' })
    expect(await t.storedKeys()).toEqual([])
  })

  test('and keeps nothing of one that the engine refuses', async () => {
    await using t = await setUp()
    refuse(t, 'limit_exceeded', ({ compares }) => compares.length > 0)

    await expect(t.add('web-1')).rejects.toMatchObject({ code: 'limit_exceeded' })

    expect(await t.storedKeys()).toEqual([])
  })

  test('that leaves no room for the head', async () => {
    await using t = await setUp()
    const hasFamily = ({ then }: Commit, family: string) =>
      then.some((one) => 'key' in one && one.key.startsWith(family))
    refuse(t, 'limit_exceeded', (commit) => hasFamily(commit, 'r/') && hasFamily(commit, 'j/'))

    await t.add('web-1')

    expect(await t.list()).toMatchObject([{ hasGap: false, edits: [{ key: 'web-1' }] }])
  })

  test.each([
    ['only for the head', /^j\/.*\d$/, [{ hasGap: true, edits: [] }]],
    ['for no record', /^j\//, []],
  ])('on an engine with room %s', async (_, refused, expected) => {
    await using t = await setUp()
    refuse(t, 'engine_full', ({ then }) =>
      then.some((one) => 'key' in one && refused.test(one.key)),
    )

    await t.add('web-1')

    expect(t.catalog.machines.find('web-1')).toHaveLength(1)
    expect(await t.list()).toMatchObject(expected)
  })

  test('that exceeds half of the history, and shows a gap', async () => {
    await using t = await setUp({ resourceHistory: { maxAgeMs: 1e9, maxBytes: 400_000 } })
    await t.add('web-1')

    await t.resources.batch(type, large(6))

    expect(await t.list()).toMatchObject([{ hasGap: true, counts: [] }, { hasGap: false }])
  })
})
