import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistry, type Registry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'

async function withShop(): Promise<Registry> {
  const r = await openRegistry()
  await r.run(['ns', 'create', 'shop', '--kind', 'inner', '--comment', 'all that sells'])
  await r.run(['ns', 'create', '/shop/db', '--match', '^db-'])
  return r
}

test('creates a namespace and shows it in the tree', async () => {
  await using r = await withShop()
  expect((await r.run(['ns', 'create', 'shop/web'])).out).toEqual([
    expect.stringMatching(/^Created shop\/web \(leaf\) at revision \d+\.$/),
  ])
  const tree = await r.run(['ns', 'tree'])
  expect(tree.out.map((line) => line.replaceAll(/ +/g, ' '))).toEqual([
    'NAMESPACE KIND RESOURCES HOSTNAME PATTERN COMMENT',
    'root branch - - -',
    ' pool leaf - - -',
    ' shop branch - - all that sells',
    ' db leaf - ^db- -',
    ' web leaf - - -',
  ])
  expect((await r.run(['ns', 'tree', 'shop', '--depth', '0', '--linearizable'])).out).toHaveLength(
    2,
  )
  const { out } = await r.run(['ns', 'get', 'shop'])
  expect(out).toEqual([
    expect.stringMatching(/^shop \(branch\), id [0-9a-f-]{36}, revision \d+$/),
    'comment    all that sells',
    'templates  -',
    'namespaces db web',
  ])
  const json = JSON.parse((await r.run(['ns', 'get', '/', '--json'])).text) as object
  expect(json).toMatchObject({ path: '', children: [{ path: 'pool' }, { path: 'shop' }] })
})

test('renames and moves a namespace with all below it', async () => {
  await using r = await withShop()
  await r.run(['ns', 'create', 'old', '--kind', 'inner'])
  const moved = await r.run(['ns', 'move', 'shop', 'old/store'])
  expect(moved.out).toEqual([expect.stringMatching(/^Moved shop to old\/store at revision \d+\.$/)])
  expect((await r.run(['ns', 'get', 'old/store/db'])).code).toBe(0)
  expect(await r.run(['ns', 'move', 'old', 'old/store/old'])).toMatchObject({ code: 1 })
})

test('changes a namespace only at the given revision', async () => {
  await using r = await withShop()
  const { revision } = JSON.parse((await r.run(['ns', 'get', 'shop/db', '--json'])).text) as {
    revision: number
  }
  const set = ['ns', 'set', 'shop/db', '--no-match', '--if-revision', String(revision)]
  expect((await r.run(set)).out).toEqual([
    expect.stringMatching(/^Changed shop\/db at revision \d+\.$/),
  ])
  expect(await r.run(set)).toMatchObject({ code: 1 })
  await r.run(['ns', 'set', 'shop/db', '--comment', 'c'])
  const { text } = await r.run(['ns', 'get', 'shop/db', '--json'])
  expect(JSON.parse(text)).toMatchObject({ match: null, comment: 'c' })
})

test('deletes a namespace, and exits with 3 if a namespace does not exist', async () => {
  await using r = await withShop()
  expect((await r.run(['ns', 'delete', 'shop'])).code).toBe(1)
  expect((await r.run(['ns', 'delete', 'shop/db'])).out).toEqual(['Deleted shop/db.'])
  for (const argv of [
    ['ns', 'get', 'shop/db'],
    ['ns', 'delete', 'shop/db'],
    ['ns', 'tree', 'shop/db'],
    ['ns', 'move', 'shop/db', 'db'],
    ['ns', 'watch', 'shop/db'],
  ]) {
    expect([argv[1], (await r.run(argv)).code]).toEqual([argv[1], 3])
  }
})

test('watch prints existing namespaces, then changes, until it is stopped', async () => {
  await using r = await withShop()
  const watching = r.begin(['ns', 'watch', 'shop'])
  await until('all that was there came', () => watching.out[2])
  await r.run(['resource', 'add', 'machine', 'hostname=db-1', '--ns', 'shop/db', '--id', 'm1'])
  await r.run(['resource', 'delete', 'machine', 'm1'])
  await r.run(['ns', 'move', 'shop/db', 'shop/data'])
  await r.run(['ns', 'delete', 'shop/data'])
  await until('all changes came', () => watching.out[6])
  watching.stop()

  expect(await watching.code).toBe(0)
  expect(watching.out.map((line) => line.replace(/\d+$/, 'N'))).toEqual([
    '= shop branch',
    '= shop/db leaf match ^db-',
    '* all at revision N',
    '+ shop/db machine m1 hostname=db-N',
    '- shop/db machine mN',
    '> shop/db is shop/data leaf match ^db-',
    '- shop/data',
  ])
})

test.each([
  [['ns', 'get'], "Missing required argument 'path'."],
  [['ns', 'create', '/'], 'The root has no name; give a path such as shop/db.'],
  [['ns', 'create', 'a', '--kind', 'tree'], /--kind.*invalid.*leaf, branch, inner/],
  [['ns', 'set', 'a'], 'Give at least one of --kind, --match, --no-match and --comment.'],
  [['ns', 'tree', '--depth', 'x'], '--depth must be a whole number, not "x".'],
])('%j is wrong usage', async (argv, sentence) => {
  const { code, err } = await run(argv)
  expect([code, err]).toEqual([2, [expect.stringMatching(sentence)]])
})

test('ns list prints the paths below a namespace, down to --depth', async () => {
  await using registry = await openRegistry()
  for (const line of ['a --kind inner', 'a/b --kind inner', 'a/b/c', 'z']) {
    await registry.run(`ns create ${line}`.split(' '))
  }
  const pathsOf = async (line: string) => {
    const { out } = await registry.run(line.split(' '))
    return out.slice(1).map((row) => row.split(' ')[0])
  }

  expect(await pathsOf('ns list a')).toEqual(['a/b', 'a/b/c'])
  expect(await pathsOf('ns list a --depth 1')).toEqual(['a/b'])
  const { text } = await registry.run(['ns', 'list', 'a/b', '--json'])
  expect(JSON.parse(text)).toMatchObject({ namespaces: [{ path: 'a/b/c', kind: 'leaf' }] })
})

test('an empty leaf becomes a branch by --kind or by a child', async () => {
  await using r = await withShop()
  const line = async (text: string) => (await r.run(`ns ${text}`.split(' '))).text
  await line('create 商店')
  await line('set 商店 --kind branch')
  expect(await line('get 商店')).toMatch(/^商店 \(branch\)/)
  await line('set 商店 --kind leaf')
  expect(await line('get 商店')).toMatch(/^商店 \(leaf\)/)
  expect(await line('create 商店/订单')).toMatch(/^Created 商店\/订单 \(leaf\)/)
})
