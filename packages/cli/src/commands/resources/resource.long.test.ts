import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openRegistry, type Registry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'

async function withShop(): Promise<Registry> {
  const r = await openRegistry()
  await r.run(['ns', 'create', 'shop', '--kind', 'inner'])
  await r.run(['ns', 'create', 'shop/db'])
  for (const name of ['db-1', 'db-2']) {
    const place = ['--ns', 'shop/db', '--id', name]
    await r.run(['resource', 'add', 'machine', `hostname=${name}`, 'os=linux', ...place])
  }
  return r
}

const list = async (r: Registry, ns: string, type = 'machine') => {
  const { text } = await r.run(['resource', 'list', type, '--ns', ns, '--json'])
  return (JSON.parse(text) as { resources: { id: string; ns: string; properties: object }[] })
    .resources
}

test('adds a resource and prints its id', async () => {
  await using r = await withShop()
  const added = await r.run(['resource', 'add', 'collect', 'name=cpu', 'note=', '--ns', 'pool'])
  expect(added.out).toEqual([expect.stringMatching(/^[0-9a-f-]{36}$/)])
  const [id = ''] = added.out
  expect(await list(r, 'pool', 'collect')).toMatchObject([
    { id, properties: { name: 'cpu', note: '' } },
  ])
})

test('lists the resources of a namespace and all below it', async () => {
  await using r = await withShop()
  const { out } = await r.run(['resource', 'list', 'machine', '--ns', '/shop'])
  expect(out[0]).toMatch(/^ID +NAMESPACE +REVISION +PROPERTIES$/)
  expect(out[1]).toMatch(/^db-1 +shop\/db +\d+ +hostname=db-1 os=linux$/)
  expect(await list(r, '/')).toHaveLength(2)
  const got = await r.run(['resource', 'get', 'machine', 'db-1'])
  expect(got.out).toEqual(out.slice(0, 2))
})

test('sets and removes properties and keeps the others', async () => {
  await using r = await withShop()
  const set = ['resource', 'set', 'machine', 'db-1', 'rack=r 7', '--unset', 'os']
  const { out } = await r.run(set)
  expect(out[1]).toMatch(/ hostname=db-1 rack="r 7"$/)
  expect((await r.run([...set, '--if-revision', '1'])).code).toBe(1)
})

test('moves, copies and deletes resources', async () => {
  await using r = await withShop()
  const places = ['--from', 'shop/db', '--to', 'pool']
  expect((await r.run(['resource', 'copy', 'machine', 'db-1', ...places])).out).toEqual([
    expect.stringMatching(/^Copied 1 resource to pool at revision \d+\.$/),
  ])
  expect((await r.run(['resource', 'move', 'machine', 'db-1', ...places])).code).toBe(1)
  const moved = await r.run(['resource', 'move', 'machine', 'db-2', ...places])
  expect(moved.out[0]).toMatch(/^Moved 1 resource to pool /)
  expect(await list(r, 'pool')).toHaveLength(2)
  expect((await r.run(['resource', 'delete', 'machine', 'db-2'])).out).toEqual([
    'Deleted machine db-2.',
  ])
  expect(await list(r, '/')).toHaveLength(2)
})

test('describes and lists a type, and removes its description', async () => {
  await using r = await openRegistry()
  const described = await r.run(['resource', 'describe', 'rack', '--primary-key', 'name'])
  expect(described.out).toEqual([expect.stringMatching(/^Described rack at revision \d+\.$/)])
  const { out } = await r.run(['resource', 'types'])
  expect(out[0]).toMatch(/^TYPE +PRIMARY KEY +SCHEMA +REVISION$/)
  expect(out).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^machine +hostname +- +0$/),
      expect.stringMatching(/^rack +name +- +\d+$/),
    ]),
  )
  expect((await r.run(['resource', 'describe', 'rack', '--forget'])).code).toBe(0)
  expect((await r.run(['resource', 'types'])).text).not.toContain('rack')
})

test('exits with 3 if a resource, type or namespace does not exist', async () => {
  await using r = await withShop()
  for (const argv of [
    ['resource', 'get', 'machine', 'x'],
    ['resource', 'set', 'machine', 'x', 'a=b'],
    ['resource', 'delete', 'machine', 'x'],
    ['resource', 'describe', 'x', '--forget'],
    ['resource', 'list', 'machine', '--ns', 'none'],
    ['resource', 'move', 'machine', 'x', '--from', 'pool', '--to', 'shop/db'],
  ]) {
    expect([argv[1], (await r.run(argv)).code]).toEqual([argv[1], 3])
  }
})

test('imports the output of "resource list" into another registry', async () => {
  await using r = await withShop()
  const { text } = await r.run(['resource', 'list', 'machine', '--json'])
  await using other = await openRegistry()
  const refused = await other.run(['resource', 'import', 'machine'], { input: text })
  expect([refused.code, refused.err]).toEqual([3, [expect.stringContaining('shop/db')]])
  const done = await other.run(['resource', 'import', 'machine', '--ns', 'pool'], { input: text })
  expect(done.out).toEqual(['Added 2 resources.'])
  expect(await list(other, 'pool')).toMatchObject([{ id: 'db-1' }, { id: 'db-2' }])
})

test('replaces all resources of a namespace from a file', async () => {
  await using r = await withShop()
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-'))
  try {
    const file = join(folder, 'in.json')
    await writeFile(file, JSON.stringify([{ id: 'x', properties: { hostname: 'x' } }]))
    const place = ['--ns', 'shop/db', '--replace', '--file', file]
    const { out } = await r.run(['resource', 'import', 'machine', ...place])
    expect(out).toEqual([
      expect.stringMatching(/^shop\/db has 1 resource of type machine at revision \d+\.$/),
    ])
  } finally {
    await rm(folder, { recursive: true })
  }
  expect(await list(r, '/')).toMatchObject([{ id: 'x' }])
})

test.each([
  [['resource', 'add', 'machine', 'hostname', '--ns', 'pool'], /^A property must be name=value/],
  [['resource', 'add', 'machine', 'a=b'], /--ns <PATH>/],
  [['resource', 'set', 'machine', 'x'], /^Give at least one name=value/],
  [['resource', 'move', 'machine', 'x', '--from', 'a'], /--to <PATH>/],
  [['resource', 'describe', 'a', '--forget', '--schema', 'f'], /^--forget cannot be combined/],
  [['resource', 'import', 'machine', '--replace'], /^--replace needs --ns/],
  [['resource', 'import', 'a', '--replace', '--ns', 'b', '--prune'], /^--replace cannot be/],
  [['resource', 'import', 'alarm', '--place'], /^--place is only for the type machine/],
  [['resource', 'import', 'machine', '--map', 'Name'], /^--map must be COLUMN=PROPERTY/],
  [
    ['resource', 'import', 'machine', '--file', '/nowhere/f'],
    /^The file "\/nowhere\/f" cannot be read/,
  ],
  [
    ['resource', 'describe', 'a', '--schema', '/nowhere/f'],
    /^The file "\/nowhere\/f" cannot be read/,
  ],
])('%j is wrong usage', async (argv, sentence) => {
  const { code, err } = await run(argv, { input: '[]' })
  expect([code, err]).toEqual([2, [expect.stringMatching(sentence)]])
})

test('says what an incomplete resource lacks, and lists the fields of its type', async () => {
  await using r = await withShop()
  const lines = async (line: string) => (await r.run(line.split(' '))).out
  const added = await r.run('resource add collect name=cpu --ns pool --id c'.split(' '))
  expect(added).toMatchObject({ code: 0, out: ['c'] })
  expect(added.err.join()).toContain(
    "not sent to lodastack's services: measurement_type is missing",
  )
  for (const line of ['resource list collect', 'resource get collect c', 'search cpu']) {
    expect((await lines(line))[1]).toMatch(/name=cpu \(incomplete: measurement_type is missing\)$/)
  }
  expect((await lines('resource set collect c measurement_type=CPU'))[1]).toMatch(/name=cpu$/)
  expect(await lines('resource types collect')).toContainEqual(
    expect.stringMatching(/^port +if measurement_type=PORT +such as 80 /),
  )
  expect((await r.run(['resource', 'types', 'rack'])).code).not.toBe(0)
})
