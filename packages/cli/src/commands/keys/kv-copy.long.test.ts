import { expect, test } from 'vitest'
import { accessText } from '@rollcall/server/testing'
import { openRegistry, type Registry } from '../../testing/registry.ts'

const kv = (r: Registry, line: string, options = {}) => r.run(['kv', ...line.split(' ')], options)
const fileOf = (keys: Record<string, string>) => ({
  input: JSON.stringify(Object.entries(keys).map(([key, text]) => ({ key, value: btoa(text) }))),
})

async function setUp(keys: Record<string, string>) {
  const r = await openRegistry({ fronts: ['consul', 'nacos'] })
  await kv(r, 'import', fileOf(keys))
  return r
}

/** Returns each value, with its flags after a `#`. */
async function contentOf(r: Registry, options = {}) {
  const { entries } = JSON.parse((await kv(r, 'list --json', options)).text) as {
    entries: { key: string; valueBase64: string; flags?: string }[]
  }
  return Object.fromEntries(
    entries.map(({ key, valueBase64, flags }) => [
      key,
      atob(valueBase64) + (flags ? `#${flags}` : ''),
    ]),
  )
}

test('copies a folder with its marker, binary values and flags, and not its namesakes', async () => {
  const keys = { 'dev/': '', 'dev/logo': '\0\xFF', 'dev2/x': '1' }
  await using r = await setUp(keys)
  await r.t.ask('PUT /v1/kv/dev/f?flags=18446744073709551615')
  const before = await contentOf(r)

  expect((await kv(r, 'copy --prefix dev prod --dry-run')).out).toEqual([
    'create "prod/"',
    'create "prod/f"',
    'create "prod/logo"',
    'Would copy 3 keys to prod/: 3 new, 0 overwritten, 0 equal.',
  ])
  expect(await contentOf(r)).toEqual(before)
  expect((await kv(r, 'copy --prefix dev prod')).text).toMatch(/^Copied 3 keys to prod\/: 3 new/)
  const copies = { 'prod/': '', 'prod/f': '#18446744073709551615', 'prod/logo': '\0\xFF' }
  expect(await contentOf(r)).toEqual({ ...before, ...copies })
  expect(JSON.parse((await kv(r, 'copy --prefix dev/ prod/ --json')).text)).toEqual({
    created: [],
    changed: [],
    unchanged: 3,
    skipped: [],
    transactions: 0,
  })
})

test('overwrites only when told to, and can skip the keys that differ', async () => {
  const keys = { 'a/1': 'new', 'a/2': 'new', 'a/3': 'same', 'b/2': 'old', 'b/3': 'same', 'b/4': '' }
  await using r = await setUp(keys)

  for (const line of ['copy --prefix a b', 'move --prefix a b', 'move --prefix a b --dry-run']) {
    const { code, err, out } = await kv(r, line)
    expect([code, err.join()]).toEqual([1, expect.stringMatching(/--overwrite.*\n"b\/2"$/)])
    expect(out.includes('delete "a/3"')).toBe(line.endsWith('--dry-run'))
  }
  expect((await kv(r, 'copy --prefix a b --overwrite --skip-existing')).code).toBe(2)
  expect(await contentOf(r)).toEqual(keys)

  expect((await kv(r, 'move --prefix a b --skip-existing')).text).toBe(
    'Moved 2 keys to b/: 1 new, 0 overwritten, 1 equal, 1 skipped.',
  )
  const rest = { 'b/1': 'new', 'b/3': 'same', 'b/4': '' }
  expect(await contentOf(r)).toEqual({ ...rest, 'a/2': 'new', 'b/2': 'old' })
  await r.t.ask('PUT /v1/kv/b/2?flags=9')
  await kv(r, 'move --prefix a b --overwrite')
  expect(await contentOf(r)).toEqual({ ...rest, 'b/2': 'new' })
})

test("a configuration keeps its type under another group and name, for Nacos' clients", async () => {
  await using r = await setUp({ 'nacos/dev/G/app.yaml': 'a: 1' })

  await kv(r, 'copy nacos/dev/G/app.yaml nacos/prod/H/app')
  await kv(r, 'move nacos/prod/H/app nacos/prod/I/')

  const answer = await r.t.ask('GET /nacos/v1/cs/configs?tenant=prod&group=I&dataId=app')
  expect([answer.text, answer.headers['config-type']]).toEqual(['a: 1', 'yaml'])
  expect((await kv(r, 'diff nacos/dev/G/app.yaml nacos/prod/I/app')).code).toBe(0)
  expect((await kv(r, 'history nacos/prod/H/app')).text).toContain('deleted')

  const { env } = JSON.parse((await r.run(['whoami', '--json'])).text) as { env: string }
  const warning = [expect.stringContaining('Use "nacos/public/G/')]
  expect((await kv(r, 'copy --prefix nacos/dev nacos/public')).err).toEqual([])
  expect((await kv(r, `copy --prefix nacos/dev nacos/${env}`)).err).toEqual(warning)
  expect((await kv(r, `import --prefix nacos/${env}`, fileOf({ 'G/b': '' }))).err).toEqual(warning)
})

test('moves a folder into and out of another one, and to the top', async () => {
  await using r = await setUp({ 'a/': '', 'a/x': '1', 'a/old/y': '2' })

  await kv(r, 'move --prefix a a/old')
  expect(await contentOf(r)).toEqual({ 'a/old/': '', 'a/old/x': '1', 'a/old/y': '2' })
  await kv(r, 'move --prefix a/old a')
  expect(await contentOf(r)).toEqual({ 'a/': '', 'a/x': '1', 'a/y': '2' })
  await kv(r, 'move --prefix a ')
  expect(await contentOf(r)).toEqual({ 'a/': '', x: '1', y: '2' })
})

const REFUSED = [
  ['move a/x a/x', 2, 'both "a/x"'],
  ['move a/x a/', 2, 'both "a/x"'],
  ['move --prefix a a/', 2, 'both "a/"'],
  ['copy a/ b/', 2, 'with --prefix'],
  ['copy a/x ', 2, 'Name two keys'],
  ['copy a b', 3, 'no key "a"'],
  ['copy --prefix a/x b', 3, 'starts with "a/x/"'],
  ['move --prefix a/b a', 2, '"a/b/x" is inside the source'],
  [`copy --prefix a ${'k'.repeat(1_897)}`, 2, '1903 bytes'],
  ['diff a/x a/y', 3, 'no key "a/y"'],
  ['diff a/y a/x', 3, 'no key "a/y"'],
  ['diff --prefix c d', 3, 'starts with "c/"'],
] as const

test('refuses wrong and missing names', async () => {
  const keys = { 'a/x': '1', 'a/b/b/x': '2' }
  await using r = await setUp(keys)
  for (const [line, code, sentence] of REFUSED)
    expect(await kv(r, line)).toMatchObject({ code, err: [expect.stringContaining(sentence)] })
  expect(await contentOf(r)).toEqual(keys)
})

test('leaves keys with a lease or a session alone, on both sides', async () => {
  await using r = await setUp({ 'a/x': '1' })
  const { text: lease } = await r.run(['lease', 'grant', '--ttl', '10m'])
  await kv(r, `put a/leased 1 --lease ${lease}`)
  const { ID } = JSON.parse((await r.t.ask('PUT /v1/session/create')).text) as { ID: string }
  await r.t.ask(`PUT /v1/kv/a/locked?acquire=${ID}`)

  expect((await kv(r, 'move --prefix a b')).err).toEqual([
    expect.stringContaining('Omitted 2 keys'),
  ])
  for (const [key, owner] of [
    ['a/leased', `lease ${lease}`],
    ['a/locked', `session ${ID}`],
  ]) {
    for (const line of [`move b/x ${key} --overwrite`, `move ${key} c`]) {
      expect((await kv(r, line)).err.join()).toContain(`belongs to the ${owner}`)
    }
  }
  expect(await contentOf(r)).toEqual({ 'a/leased': '1', 'a/locked': '', 'b/x': '1' })
  expect((await kv(r, 'diff --prefix a b')).bytes.toString()).toContain('first: "a/leased"')
})

test('says that rights hide keys, and checks the rights of a dry run', async () => {
  const access = accessText({
    admin: [{ area: 'keys', prefix: '', may: 'write' }],
    team: [
      { area: 'keys', prefix: 'a/', may: 'read' },
      { area: 'keys', prefix: 'a/secret', may: 'none' },
      { area: 'keys', prefix: 'b/', may: 'write' },
    ],
  })
  await using r = await openRegistry({ access })
  const [admin, team] = ['admin', 'team'].map((name) => ({ env: { ROLLCALL_TOKEN: name } }))
  await kv(r, 'import', { ...admin, ...fileOf({ 'a/x': '1', 'a/secret': '2' }) })

  for (const line of ['move --prefix a b', 'move --prefix a b --dry-run'])
    expect((await kv(r, line, team)).code).toBe(1)
  for (const line of ['copy --prefix a b', 'diff --prefix a b']) {
    const err = [expect.stringContaining('do not cover all of "a/"')]
    expect(await kv(r, line, team)).toMatchObject({ code: 0, err })
  }
  expect(await contentOf(r, admin)).toEqual({ 'a/x': '1', 'a/secret': '2', 'b/x': '1' })
})

test('shows differences as diff does, with its exit codes', async () => {
  await using r = await setUp({
    'a/bin': '\xFF',
    'b/bin': '\xFE',
    'a/one': '',
    'b/other': '',
    'a/same': '1',
    'b/same': '1',
    'a/text': 'k:\t1\r\nz\n',
    'b/text': 'k:\t2\r\nz\n',
    'a/typed': '',
  })
  await r.t.ask('PUT /v1/kv/b/typed?flags=9')

  const { code, bytes } = await kv(r, 'diff --prefix a b')
  expect([code, ...bytes.toString().split('\n')]).toEqual([
    1,
    '"a/bin" and "b/bin" have different binary values.',
    'Only in the first: "a/one"',
    '--- a/text',
    '+++ b/text',
    '@@ -1,2 +1,2 @@',
    '-k:\t1\r',
    '+k:\t2\r',
    ' z',
    '"a/typed" and "b/typed" have flags 0 and flags 9.',
    'Only in the second: "b/other"',
    '',
  ])
  expect(JSON.parse((await kv(r, 'diff a/text b/text --brief --json')).text)).toEqual({
    differences: [{ first: 'a/text', second: 'b/text', text: '"a/text" and "b/text" differ.' }],
    equal: 0,
  })
  expect(await kv(r, 'diff a/same b/')).toMatchObject({ code: 0, bytes: Buffer.of(), err: [] })
})

test('an import replaces a prefix', async () => {
  await using r = await openRegistry()
  const file = fileOf({ 'nacos/dev/': '', 'nacos/dev/G/a': '1', 'nacos/dev2/G/a': '2' })

  const { err } = await kv(r, 'import --strip-prefix nacos/dev --prefix nacos/prod', file)
  expect(err).toEqual(['Omitted 1 key outside "nacos/dev/", such as "nacos/dev2/G/a".'])
  await kv(r, 'import --strip-prefix nacos/dev/', file)
  expect(await contentOf(r)).toEqual({ 'nacos/prod/': '', 'nacos/prod/G/a': '1', 'G/a': '1' })
  expect(await kv(r, 'import --strip-prefix dev', file)).toMatchObject({
    code: 2,
    err: [expect.stringContaining('Its first is "nacos/dev/"')],
  })
})

test('names all values that a rule of syntax refuses, also in a dry run', async () => {
  const keys = { 'a/1.json': '{', 'a/2.json': '{}', 'a/3.yaml': 'a: 1\nb: [', 'a/4': '{' }
  await using r = await setUp(keys)
  await r.t.api('PUT /kv-syntax?prefix=b/')

  for (const line of ['copy --prefix a b --dry-run', 'move --prefix a b', 'import --prefix b']) {
    const { code, err } = await kv(r, line, fileOf(keys))
    expect([code, err.join()]).toEqual([
      2,
      expect.stringMatching(
        /2 problems.*\n.*1.json" .* JSON in line 1.*\n.*3.yaml" .* YAML in line/,
      ),
    ])
  }
  expect(await contentOf(r)).toEqual(keys)
  expect((await kv(r, 'copy --prefix a c')).code).toBe(0)
})

test('a move names the rules that stay behind, and its advice gives them to the target', async () => {
  await using r = await setUp({ 'config/a.json': '1' })
  for (const line of ['syntax set config/', 'retention set config/ --versions 3']) await kv(r, line)
  await kv(r, 'put config/a.json 2')
  const preview = await kv(r, 'move --prefix config/ settings/ --dry-run')
  const { err } = await kv(r, 'move --prefix config/ settings/')
  expect(err).toEqual(preview.err)
  const advice = err.map((note) => note.replace(/.*run: rollcall kv /, '').replace('KEY', 'a.json'))
  expect(advice).toEqual([
    'syntax set settings/',
    'retention set settings/ --versions 3',
    'history config/a.json',
  ])
  for (const line of advice) expect((await kv(r, line)).code).toBe(0)
  expect((await kv(r, 'put settings/a.json {')).code).not.toBe(0)
  expect((await kv(r, 'copy --prefix settings/ config/')).err).toEqual([])
})

test('put and copy warn of a name that Nacos clients cannot read, and give the right one', async () => {
  await using r = await setUp({ 'nacos/prod/G/a': '1', 'nacos/prod/G/b': '1' })
  const warningOf = async (line: string) => (await kv(r, line)).err.join()

  expect(await warningOf('put nacos/default/G/x 1')).toContain('Use "nacos/public/G/x".')
  expect(await warningOf('copy --prefix nacos/prod/G/ nacos/stage/')).toContain(
    'Use "nacos/stage/G/a". They cannot read 1 other key either.',
  )
  expect(await warningOf('copy nacos/prod/G/a nacos/lab/a')).toMatch(/Use "nacos\/lab\/G\/a"\.$/)
  expect(await warningOf('copy --prefix nacos/prod/ nacos/test/')).toBe('')
  expect(await warningOf('put nacos/prod/G/x 1')).toBe('')
})
