import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'

const BYTES = Buffer.from([0, 255, 10, 27, 128])

test('puts standard input and gets it back byte for byte', async () => {
  await using r = await openRegistry()
  expect(await r.run(['kv', 'put', 'a/b'], { input: BYTES })).toMatchObject({
    code: 0,
    out: [expect.stringMatching(/^Created a\/b at revision \d+\.$/)],
  })
  const got = await r.run(['kv', 'get', 'a/b', '--linearizable'])
  expect([got.code, got.out, got.bytes]).toEqual([0, [], BYTES])
})

test('puts a value from an argument unchanged', async () => {
  await using r = await openRegistry()
  await r.run(['kv', 'put', 'a', 'text'])
  expect((await r.run(['kv', 'get', 'a'])).bytes.toString()).toBe('text')
  const { text } = await r.run(['kv', 'get', 'a', '--json'])
  expect(JSON.parse(text)).toMatchObject({ key: 'a', valueBase64: 'dGV4dA==' })
})

test('ends the last line of a value only in a terminal', async () => {
  await using r = await openRegistry()
  for (const [value, shown] of Object.entries({ a: 'a\n', 'a\n': 'a\n', '': '' })) {
    await r.run(['kv', 'put', 'a', value])
    expect((await r.run(['kv', 'get', 'a'], { isTerminal: true })).bytes.toString()).toBe(shown)
  }
})

test.each(['lock job -- true', 'leader job -- true', 'work job --count 1 -- true'])(
  '"%s" is refused without a shared catalog, and reports no write',
  async (line) => {
    await using r = await openRegistry({ nodes: 3 })
    const { code, err } = await r.run(line.split(' '))
    expect(code).not.toBe(0)
    expect(err).toEqual([expect.stringContaining('--raft')])
    expect(err[0]).not.toContain('has this write')
  },
)

test('reports that other nodes of the cluster do not have a written key', async () => {
  await using r = await openRegistry({ nodes: 3 })
  const message =
    'The nodes of this cluster do not share a catalog: Only n1 has this write. Start the nodes with --raft and --join to share one catalog.'
  for (const argv of [
    ['kv', 'put', 'a', 'x'],
    ['kv', 'put', 'a', 'x', '--if-revision', '0'],
    ['kv', 'get', 'a'],
    ['lease', 'grant', '--ttl', '15s'],
    ['kv', 'delete', 'a'],
  ]) {
    const { code, err } = await r.run(argv)
    const isDone = code === 0
    expect([argv, err.includes(message)]).toEqual([argv, isDone && argv[1] !== 'get'])
  }
})

test('exits with 3 if a key does not exist', async () => {
  await using r = await openRegistry()
  for (const argv of [
    ['kv', 'get', 'none'],
    ['kv', 'delete', 'none'],
  ]) {
    const { code, err, bytes } = await r.run(argv)
    expect([code, err, bytes.length]).toEqual([3, ['There is no key "none".'], 0])
  }
})

test('puts and deletes only at the given revision', async () => {
  await using r = await openRegistry()
  const { text } = await r.run(['kv', 'put', 'a', 'x', '--if-revision', '0', '--json'])
  const { modRevision } = JSON.parse(text) as { modRevision: number }

  for (const argv of [
    ['kv', 'put', 'a', 'y', '--if-revision', '0'],
    ['kv', 'delete', 'a', '--if-revision', String(modRevision + 1)],
  ]) {
    expect((await r.run(argv)).code).toBe(1)
  }
  expect((await r.run(['kv', 'get', 'a'])).bytes.toString()).toBe('x')
  expect(await r.run(['kv', 'delete', 'a', '--if-revision', String(modRevision)])).toMatchObject({
    code: 0,
    out: ['Deleted a.'],
  })
})

test('lists and deletes by prefix', async () => {
  await using r = await openRegistry()
  for (const key of ['p/2', 'p/1', 'q']) await r.run(['kv', 'put', key, 'abc'])

  expect((await r.run(['kv', 'list', '--prefix', 'p/', '--keys-only'])).out).toEqual(['p/1', 'p/2'])
  const table = await r.run(['kv', 'list'])
  expect(table.out[0]).toMatch(/^KEY +BYTES +REVISION +CREATED +LEASE$/)
  expect(table.out[1]).toMatch(/^p\/1 +3 +\d+ +\d+ +-$/)
  const { entries } = JSON.parse((await r.run(['kv', 'list', '--json'])).text) as {
    entries: { key: string; valueBase64: string }[]
  }
  expect(entries.map(({ key, valueBase64 }) => key + valueBase64)).toEqual([
    'p/1YWJj',
    'p/2YWJj',
    'qYWJj',
  ])

  expect((await r.run(['kv', 'delete', '--prefix', 'p/'])).out).toEqual(['Deleted 2 keys.'])
  expect((await r.run(['kv', 'list', '--keys-only'])).out).toEqual(['q'])
})

test('deletes more keys than one write allows only with --in-parts', async () => {
  await using r = await openRegistry()
  const keys = Array.from({ length: 10_050 }, (_, n) => `leak/${n}`)
  const input = JSON.stringify([...keys, 'leak'].map((key) => ({ key, value: '' })))
  await r.run(['kv', 'import'], { input })
  const remove = ['kv', 'delete', '--prefix', 'leak/']

  expect((await r.run(remove)).err.join()).toContain('add --in-parts')
  expect((await r.run([...remove, '--in-parts'])).out).toEqual(['Deleted 10050 keys.'])
  expect((await r.run(['kv', 'list', '--keys-only'])).out).toEqual(['leak'])
})

test('watch prints existing keys, then changes, until it is stopped', async () => {
  await using r = await openRegistry()
  await r.run(['kv', 'put', 'p/old', 'x'])
  await r.run(['kv', 'put', 'other', 'x'])

  const watching = r.begin(['kv', 'watch', '--prefix', 'p/'])
  await until('all that was there came', () => watching.out[1])
  await r.run(['kv', 'put', 'p/new'], { input: BYTES })
  await r.run(['kv', 'delete', 'p/old'])
  await until('all changes came', () => watching.out[3])
  watching.stop()

  expect(await watching.code).toBe(0)
  expect(watching.out.map((line) => line.replaceAll(/\d+/g, 'N'))).toEqual([
    '= p/old N "x"',
    '* all at revision N',
    '+ p/new N N bytes',
    '- p/old N',
  ])
})

test.each([
  [['kv', 'get'], "Missing required argument 'key'."],
  [['kv', 'put', 'a', 'b', '--if-revision', 'x'], '--if-revision must be a whole number, not "x".'],
  [['kv', 'put', 'a', 'b', '--lease', '0'], 'The id of a lease must be greater than 0.'],
  [['kv', 'delete'], /^Name one key/],
  [['kv', 'watch', 'a', '--prefix', 'b'], /^Name one key/],
  [['kv', 'delete', 'a', '--prefix', 'b'], /^Name one key/],
  [['kv', 'delete', 'a', '--in-parts'], /^Name one key/],
])('%j is wrong usage', async (argv, sentence) => {
  const { code, err } = await run(argv)
  expect([code, err]).toEqual([2, [expect.stringMatching(sentence)]])
})

test('rejects a value that is too large before sending it', async () => {
  const { code, err } = await run(['kv', 'put', 'a'], { input: Buffer.alloc(2 ** 20 + 1) })
  expect([code, err]).toEqual([1, [expect.stringContaining('bytes of input is 1048576')]])
})

test('watch of one key omits those that start with it, at a server given as HOST:PORT', async () => {
  await using r = await openRegistry()
  await r.run(['kv', 'put', 'a.bak', 'x'])
  const env = { ROLLCALL_SERVER: new URL(r.url).host }
  const watching = r.begin(['kv', 'watch', 'a'], { env })
  await until('the snapshot came', () => watching.out[0])
  for (const key of ['a.bak', 'a']) await r.run(['kv', 'put', key, 'y'])
  await until('the change came', () => watching.out[1])
  watching.stop()
  expect([await watching.code, watching.out]).toEqual([0, ['* all at revision 1', '+ a 3 "y"']])
})
