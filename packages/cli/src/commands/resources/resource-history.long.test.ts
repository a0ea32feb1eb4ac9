import type { Resource, ResourceChange } from '@rollcall/protocol'
import { accessText } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

async function withShop(...options: Parameters<typeof openRegistry>) {
  const r = await openRegistry(...options)
  const line = (text: string, input = '') => r.run(text.split(' '), { input })
  const json = async <T>(text: string) => JSON.parse((await line(`${text} --json`)).text) as T
  for (const leaf of ['db', 'web']) await line(`ns create ${leaf}`)
  const changes = async (query = '') =>
    (await json<{ changes: ResourceChange[] }>(`resource history${query}`)).changes
  const last = async () => (await changes())[0]?.id ?? ''
  return {
    ...r,
    line,
    changes,
    last,
    undoLast: async () => line(`resource undo ${await last()} --yes`),
    /** Imports CSV, whose lines are separated by `|`. */
    put: (options: string, csv: string) =>
      line(`resource import ${options} --format csv`, `${csv.replaceAll('|', '\n')}\n`),
    state: async (type = 'machine') =>
      (await json<{ resources: Resource[] }>(`resource list ${type}`)).resources.map(
        ({ id, ns, properties }) => ({ id, ns, properties }),
      ),
  }
}

test('shows the values of a deleted machine, previews the undo, and restores it', async () => {
  await using r = await withShop()
  await r.line('resource add machine hostname=web-4 rack=r1 --ns web --id m4')
  await r.line('resource set machine m4 rack=r2 owner=ann')
  const before = await r.state()
  await r.line('resource delete machine m4')

  const { out } = await r.line('resource history machine WEB-4')
  const preview = await r.line(`resource undo ${await r.last()}`)

  expect(out.map((text) => text.replace(/^\w{12} {2}\S+Z/, 'HEAD'))).toEqual([
    'HEAD  a client  deleted 1 machine',
    '  deleted machine web-4 in web: hostname=web-4 owner=ann rack=r2',
    'HEAD  a client  changed 1 machine',
    '  changed machine web-4 in web: rack "r1" -> "r2", owner none -> "ann"',
    'HEAD  a client  added 1 machine',
    '  added machine web-4 in web: hostname=web-4 rack=r1',
    expect.stringMatching(/^The history reaches back to \S+Z\.$/),
  ])
  expect([preview.out.at(-1), await r.state()]).toEqual([
    'Would make 1 edit; repeat with --yes.',
    [],
  ])
  expect([(await r.undoLast()).code, await r.state()]).toEqual([0, before])
})

test('an import of several transactions is one change, and its undo can be undone', async () => {
  await using r = await withShop()
  const rows = (from: number, to: number, rest: string) =>
    Array.from({ length: to - from }, (_, at) => `m${from + at},${rest}`).join('|')
  await r.put('machine', `hostname,ns,rack|${rows(0, 3_000, 'db,r1')}`)
  const before = await r.state()
  const file = `hostname,ns,rack|${rows(100, 2_000, 'db,r2')}|${rows(2_000, 5_000, 'web,r3')}`
  await r.put('machine --update --prune --prune-max 100', file)
  const after = await r.state()
  const [change, ...earlier] = await r.changes()

  const counts = change?.counts.map(({ action, count }) => `${action} ${count}`).sort()
  expect([counts, earlier.length]).toEqual([
    ['add 2000', 'delete 100', 'move 1000', 'update 1900'],
    1,
  ])
  expect((await r.changes(` --change ${change?.id}`))[0]?.edits).toHaveLength(5_000)
  expect([(await r.undoLast()).code, await r.state()]).toEqual([0, before])
  expect((await r.line(`resource undo ${change?.id} --yes`)).out).toEqual([
    'There is nothing to undo.',
  ])
  expect([(await r.undoLast()).code, await r.state()]).toEqual([0, after])
})

test('keeps later edits, names each conflict, and exits with 1', async () => {
  await using r = await withShop()
  await r.put('machine --ns db', 'id,hostname,rack|1,a,r1|2,b,r1|3,c,r1')
  await r.put('machine --ns db --update --prune', 'id,hostname,rack|1,a,r2|2,b,r2')
  const change = await r.last()
  await r.line('resource set machine 1 owner=ann')
  await r.line('resource set machine 2 rack=r9')
  await r.line('resource add machine hostname=c owner=bob --ns db --id 4')

  const { code, out } = await r.line(`resource undo ${change} --yes`)

  expect(code).toBe(1)
  expect(out.filter((text) => text.startsWith('conflict'))).toEqual([
    'conflict: machine b in db: Its "rack" has been changed since.',
    expect.stringMatching(/^conflict: machine c in db: .* already exists/),
  ])
  expect((await r.state()).map(({ properties }) => properties)).toEqual([
    { hostname: 'a', rack: 'r1', owner: 'ann' },
    { hostname: 'b', rack: 'r9' },
    { hostname: 'c', owner: 'bob' },
  ])
})

test('reverses a replacement that has swapped two hostnames', async () => {
  await using r = await withShop()
  await r.put('machine --ns db', 'id,hostname|1,a|2,b|3,c')
  const before = await r.state()
  await r.put('machine --ns db --replace', 'id,hostname|1,b|2,a|4,c')

  expect([(await r.undoLast()).code, await r.state()]).toEqual([0, before])
})

test('a machine that its agent has registered in the pool returns to its leaf', async () => {
  await using r = await withShop()
  await r.line('resource add machine hostname=web-4 rack=r1 --ns web --id m4')
  const before = await r.state()
  await r.line('resource delete machine m4')
  const change = await r.last()
  await r.line('resource add machine hostname=web-4 ip=10.0.0.4 status=online --ns pool')

  await r.line(`resource undo ${change} --yes`)

  expect(await r.state()).toEqual(before)
})

test('a machine that its agent has registered in a matching leaf returns to its own', async () => {
  await using r = await withShop()
  await r.line('ns create auto --match ^web-')
  await r.put('machine', 'hostname,ns,status|web-4,web,online|web-5,web,online|web-5,auto,online')
  const before = await r.state()
  await r.put('machine --ns web --replace', 'hostname|other')
  const change = await r.last()
  await r.line('resource add machine hostname=web-4 ip=10.0.0.4 status=online --ns auto')

  expect(await r.line(`resource undo ${change} --yes`)).toMatchObject({
    code: 0,
    err: [expect.stringContaining('machine web-4, and does not keep its ip 10.0.0.4')],
  })

  expect(await r.state()).toEqual(before)
  expect((await r.line('resource history')).out[0]).toContain(`undid the change ${change}: `)
})

test.for(['by the undo', 'by hand'])(
  'a namespace that is created again %s is as before',
  async (how) => {
    await using r = await withShop()
    await r.line('ns create shop --kind inner')
    for (const type of ['note', 'collect'])
      await r.line(`resource add ${type} name=cpu --ns shop --template`)
    await r.line('ns create shop/api --match ^api- --comment ours')
    await r.put('collect --ns shop/api --update', 'name,interval|cpu,5|disk,9')
    const state = async () => [await r.state('note'), await r.state('collect')]
    const before = await state()
    await r.line('ns delete shop/api')
    const change = await r.last()
    if (how === 'by hand') await r.line('ns create shop/api')

    const { code, out } = await r.line(`resource undo ${change} --yes`)

    expect([code, out[0]]).toEqual([0, 'restored leaf shop/api: comment=ours match=^api-'])
    expect(await state()).toEqual(before)
    expect((await r.line(`resource undo ${change} --yes`)).out).toEqual([
      'There is nothing to undo.',
    ])
  },
)

test('a deleted branch returns with its templates, and then its empty leaf', async () => {
  await using r = await withShop()
  await r.line('ns create shop --kind inner')
  await r.line('ns create shop/api')
  await r.line('resource add note text=first --ns shop --template')
  await r.line('ns delete shop/api')
  const leaf = await r.last()
  await r.line('ns delete shop')

  expect((await r.line(`resource undo ${leaf} --yes`)).out[0]).toContain('parent "shop"')
  expect((await r.undoLast()).code).toBe(0)
  expect((await r.line(`resource undo ${leaf} --yes`)).out).toEqual([
    'restored leaf shop/api',
    'Made 1 edit.',
  ])
  expect(await r.state('note')).toEqual([])
  expect((await r.line('resource list note --ns shop --template')).text).toContain('text=first')
})

test('an import warns of passwords, and its undo names the purges that remove them', async () => {
  await using r = await withShop()
  const csv = 'hostname,密码|web-1,made-up'
  expect((await r.put('machine --ns db --map 密码= --dry-run', csv)).err).toEqual([])
  expect((await r.put('machine --ns db', csv)).err.join()).toContain('--map 密码=')

  const { err } = await r.undoLast()
  for (const [purge] of err.join().matchAll(/resource purge \w+/g)) await r.line(purge)

  expect((await r.line('resource history --json')).text).not.toContain('made-up')
})

test('says if the limit has cut the history short', async () => {
  await using r = await withShop()
  for (const name of ['a', 'b']) await r.line(`resource add queue name=${name} --ns db`)
  expect((await r.line('resource history --limit 1')).err.join()).toContain('raise --limit')
  expect((await r.line('resource history --limit 3')).err).toEqual([])
})

test('a purge removes a secret, and the undo says that it cannot help', async () => {
  await using r = await withShop()
  await r.line('resource add note password=secret --ns db')

  await r.line(`resource purge ${await r.last()}`)

  expect((await r.line('resource history --json')).text).not.toContain('secret')
  expect((await r.undoLast()).err.join()).toContain('lacks some edits')
  expect((await r.line('resource undo unknown')).code).toBe(3)
})

test.for(['by the undo', 'by hand'])(
  "a team restores its namespace %s, and an operator restores the operator's pattern",
  async (how) => {
    const access = accessText({
      ops: [{ area: 'namespaces', may: 'write', prefix: '' }],
      pay: [{ area: 'namespaces', may: 'write', prefix: 'pay' }],
    })
    await using r = await openRegistry({ access })
    const run = (who: string, line: string) => r.run([...line.split(' '), '--token', who])
    await run('ops', 'ns create pay --kind inner')
    await run('ops', 'ns create pay/db --match ^db-')
    await run('ops', 'resource add queue name=x --ns pay/db')
    await run('pay', 'ns delete pay/db')
    const undo = `resource undo ${(await run('pay', 'resource history')).text.slice(0, 12)}`
    if (how === 'by hand') await run('pay', 'ns create pay/db')
    expect((await run('pay', undo)).err.join()).toContain('If you may not set the pattern')

    const { code, out } = await run('pay', `${undo} --yes`)

    expect(code).toBe(1)
    expect(out.join('\n')).not.toContain('match=')
    expect(out.slice(-3, -1)).toEqual([
      expect.stringMatching(/^added queue \S+ in pay\/db: name=x$/),
      expect.stringMatching(/^conflict: namespace pay\/db.* may not set its pattern "\^db-"/),
    ])
    expect((await run('ops', `${undo} --yes`)).out[0]).toBe('restored leaf pay/db: match=^db-')
  },
)

test('a team sees and undoes its part of a change, and leaves the row in the pool', async () => {
  const access = accessText({
    ops: [{ area: 'namespaces', may: 'write', prefix: '' }],
    pay: [
      { area: 'namespaces', may: 'write', prefix: 'pay' },
      { area: 'namespaces', may: 'read', prefix: 'pool' },
      { area: 'services', may: 'write', prefix: 'pay' },
    ],
  })
  await using r = await openRegistry({ access })
  const run = (who: string, line: string, input = '') =>
    r.run([...line.split(' '), '--token', who], { input })
  const machines = (...rows: object[]) => JSON.stringify(rows)
  for (const leaf of ['pay', 'hr']) await run('ops', `ns create ${leaf}`)
  const kept = ['pay', 'hr'].map((ns) => ({ hostname: `${ns}-2`, ns }))
  await run(
    'ops',
    'resource import machine',
    machines(...kept, { hostname: 'pay-1', ns: 'pay' }, { hostname: 'hr-1', ns: 'hr' }),
  )
  await run('ops', 'resource import machine --prune', machines(...kept))
  const { text } = await run('pay', 'resource history')
  await run('ops', 'resource add machine hostname=pay-1 status=online --ns pool')

  const undone = await run('pay', `resource undo ${text.slice(0, 12)} --yes`)

  expect(text).toMatch(/^\w+ .* ops {2}deleted 1 machine\n/)
  expect(text).not.toContain('hr')
  expect(undone.out).toEqual([
    'added machine pay-1 in pay: hostname=pay-1',
    expect.stringMatching(
      /^conflict: machine pay-1 in pool: .* may not write.* An operator can finish/,
    ),
    expect.stringMatching(/^Made 1 edit/),
  ])
  expect((await run('pay', `resource purge ${text.slice(0, 12)}`)).err.join()).toContain('may not')
})

test.each([
  ['ops', 'pay', [expect.stringContaining('namespaces that you may not read, they stay')]],
  ['pay', 'pay', []],
  ['pay', 'ops', []],
])('if %s made a change, %s is warned only if edits may be hidden', async (author, undoer, err) => {
  const access = accessText({
    ops: [{ area: 'namespaces', may: 'write', prefix: '' }],
    pay: [{ area: 'namespaces', may: 'write', prefix: 'pay' }],
  })
  await using r = await openRegistry({ access })
  const run = (who: string, line: string) => r.run([...line.split(' '), '--token', who])
  await run('ops', 'ns create pay')
  await run(author, 'resource add note size=1 --ns pay')
  const { text } = await run(undoer, 'resource history')

  const undone = await run(undoer, `resource undo ${text.slice(0, 12)} --yes`)

  expect(undone).toMatchObject({ code: 0, err })
})

test('follows a resource that has moved, and leaves another one with its id alone', async () => {
  await using r = await withShop()
  await r.put('note', 'id,ns,size|moved,db,1|twin,db,1|twin,web,2')
  await r.put('note --ns db --update', 'id,size|moved,2|twin,2')
  const change = await r.last()
  await r.line('resource move note moved --from db --to web')
  await r.line('resource delete note twin --ns db')

  const { out } = await r.line(`resource undo ${change} --yes`)

  expect(out.slice(0, 2)).toEqual([
    'changed note moved in web: size "2" -> "1"',
    'conflict: note twin in db: It has been deleted since.',
  ])
})

test('restores no second group of lodastack with the same name', async () => {
  await using r = await withShop()
  await r.line('resource add lodastack-group name=op members=ann --ns db')
  await r.line('ns delete db')
  const change = await r.last()
  await r.line('ns create db')
  await r.line('resource add lodastack-group name=op members=zed --ns db')

  const { out } = await r.line(`resource undo ${change} --yes`)

  expect(out).toEqual([
    expect.stringMatching(/^conflict: lodastack-group op in db/),
    'Nothing can be undone.',
  ])
})
