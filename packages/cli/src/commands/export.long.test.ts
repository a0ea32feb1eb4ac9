import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readSettled } from '@rollcall/inventory'
import { accessText } from '@rollcall/server/testing'
import { openRegistry } from '../testing/registry.ts'
import { run } from '../testing/run.ts'
import { standIn } from '../testing/stand-in.ts'
import { keyFile, many } from '../testing/key-files.ts'

test('exports a subtree in the format of the file name, and the import changes nothing', async () => {
  await using r = await openRegistry()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-export-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true })
  })
  await r.run(['ns', 'create', 'web'])
  for (const ns of ['pool', 'web']) {
    await r.run([
      'resource',
      'add',
      'machine',
      'hostname=a',
      'id==1',
      'e=',
      '--id',
      'm',
      '--ns',
      ns,
    ])
  }
  const file = join(folder, 'web.csv')
  const saved = await r.run(['resource', 'export', 'machine', '--ns', 'web', '--file', file])
  expect(saved.out).toEqual([`Saved 1 resource to ${file}.`])
  expect(readFileSync(file, 'utf8')).toBe(
    "\uFEFFid,ns,hostname,e,properties.id\r\nm,web,a,','=1\r\n",
  )
  for (const wrong of [join(folder, 'web.xlsx'), folder]) {
    expect((await r.run(['resource', 'export', 'machine', '--file', wrong])).code).toBe(2)
  }
  expect(readdirSync(folder)).toEqual(['web.csv'])

  for (const format of ['csv', 'tsv', 'json', 'jsonl', 'yaml']) {
    const { bytes } = await r.run(['resource', 'export', 'machine', '--format', format])
    const { text } = await r.run(['resource', 'import', 'machine', '--update', '--json'], {
      input: bytes,
    })
    expect([format, JSON.parse(text)]).toMatchObject([
      format,
      { added: 0, updated: 0, unchanged: 2 },
    ])
  }
})

test.each([
  { what: 'reads one page once', passes: ['a'], warnings: 0 },
  { what: 'reads several pages until two passes agree', passes: ['aa', 'ab', 'ab'], warnings: 0 },
  { what: 'warns if they never do', passes: ['a1', 'a2', 'a3', 'a4'], warnings: 1 },
])('an export $what', async ({ passes, warnings }) => {
  const pages = passes.flatMap((pass) =>
    pass
      .split('')
      .map((item, at) => ({ items: [item], next: at + 1 < pass.length ? 'more' : null })),
  )
  const warned: string[] = []
  const read = () => Promise.resolve(pages.shift() ?? expect.unreachable())
  const items = await readSettled({ read, versionOf: (item) => item }, (one) => warned.push(one))
  expect([items.join(''), warned.length, pages]).toEqual([passes.at(-1), warnings, []])
})

test('imports the keys of Consul, writes only what differs, and exports the same', async () => {
  await using r = await openRegistry()
  await r.run(['kv', 'put', 'c/limit', '1'])
  const stored = [
    { key: 'c/', flags: 0, value: '' },
    { key: 'c/bytes', flags: 0, value: 'AP8K' },
    { key: 'c/dir/', flags: 0, value: 'MQ==' },
    { key: 'c/limit', flags: 0, value: 'MTAw' },
  ]
  const file = keyFile(...stored, { Key: 'x', Flags: 7, Value: null })
  expect(await r.run(['kv', 'import', '--dry-run'], file)).toMatchObject({
    out: [
      'create "c/"',
      'create "c/bytes"',
      'create "c/dir/"',
      'change "c/limit"',
      'create "x"',
      'Would create 4 keys and change 1; 0 unchanged.',
    ],
    err: [],
  })
  expect((await r.run(['kv', 'import'], file)).text).toMatch(/^Created 4 keys and changed 1;/)
  const again = await r.run(['kv', 'import', '--json'], file)
  expect(JSON.parse(again.text)).toEqual({ created: [], changed: [], unchanged: 5 })
  const { bytes } = await r.run(['kv', 'export', 'c/'])
  expect(bytes.toString()).toBe(`${JSON.stringify(stored, undefined, '\t')}\n`)

  await r.run(['kv', 'import', '--prefix', 'copy'], { input: bytes })
  expect((await r.run(['kv', 'get', 'copy/c/limit'])).bytes.toString()).toBe('100')
})

test("keeps Consul's flags and folders through an edit, an export and an import", async () => {
  await using r = await openRegistry({ fronts: ['consul'] })
  const flagsOf = async (prefix: string) =>
    (await r.t.ask(`GET /v1/kv/${prefix}?recurse`)).text.match(/(?<="Flags":)\d+/g)
  const all = ['5', '18446744073709551615', '0']
  for (const [at, key] of ['c/', 'c/a', 'c/b'].entries()) {
    await r.t.ask(`PUT /v1/kv/${key}?flags=${all[at]}`)
  }
  await r.run(['kv', 'put', 'c/a', 'edited'])
  const { bytes: input } = await r.run(['kv', 'export'])
  expect(input.toString()).toContain('"flags": 18446744073709551615,')
  await r.run(['kv', 'import', '--prefix', 'copy'], { input })
  expect(await flagsOf('copy/')).toEqual(all)
  expect((await r.run(['kv', 'import'], { input })).text).toContain('3 unchanged')

  const edits = [
    { key: 'c/', flags: 0 },
    { key: 'c/a', value: 'MQ==' },
    { key: 'c/b', flags: 9 },
  ]
  expect((await r.run(['kv', 'import'], keyFile(...edits))).text).toContain('changed 3')
  expect(await flagsOf('c/')).toEqual(['0', all[1], '9'])

  for (const flags of ['-1', '07', '18446744073709551616']) {
    const body = { then: [{ put: { key: 'c/b', valueBase64: '', flags } }] }
    expect((await r.t.api('POST /txn', { body })).status).toBe(400)
  }
})

test('says that a node of 0.2.0 cannot store flags', async () => {
  const detail = 'body.then.0.put has an unknown field "flags"; omit it or correct its name.'
  await using old = await standIn(({ method }) =>
    method === 'GET'
      ? { status: 200, body: { entries: [], next: null, revision: 1 } }
      : {
          status: 400,
          body: {
            type: 'urn:rollcall:error:invalid_argument',
            code: 'invalid_argument',
            status: 400,
            detail,
          },
        },
  )
  const { err } = await run(['kv', 'import', '--server', old.url], keyFile({ key: 'a', flags: 1 }))
  expect(err).toEqual([expect.stringContaining('Upgrade it')])
})

test('names each wrong entry, and writes nothing', async () => {
  await using r = await openRegistry()
  const wrong = [
    { key: 'b', value: '100' },
    { key: 'a/0' },
    { key: 'k'.repeat(1_901) },
    { key: 'c', val: 'MQ==' },
    7,
    { key: 'd', flags: -1 },
    { key: 'e', flags: 2 ** 64 },
  ]
  const { code, err } = await r.run(['kv', 'import'], keyFile(...many(1), ...wrong))
  expect(code).toBe(2)
  expect(err.join('\n')).toMatch(
    /7 problems.*Entry 2: .*not base64.*Entries 1 and 3.*Entry 4: .*1901 bytes.*Entry 5.*Entry 6.*Entry 7: the flags.*Entry 8: the flags/s,
  )
  expect((await r.run(['kv', 'export'])).bytes.toString()).toBe('[]\n')
})

test('neither exports nor overwrites a key with a lease', async () => {
  await using r = await openRegistry()
  const { text: lease } = await r.run(['lease', 'grant', '--ttl', '10m'])
  await r.run(['kv', 'put', 'a/0', 'mine', '--lease', lease])
  const { bytes, err } = await r.run(['kv', 'export'])
  expect([bytes.toString(), err]).toEqual(['[]\n', [expect.stringContaining('1 key with a lease')]])
  expect((await r.run(['kv', 'import'], keyFile(...many(2)))).err.join('')).toContain(
    `the lease ${lease}`,
  )
})

test('checks the rights for all batches before it writes the first', async () => {
  const access = accessText({ team: [{ area: 'keys', prefix: 'a/', may: 'write' }] })
  await using r = await openRegistry({ access })
  const env = { ROLLCALL_TOKEN: 'team' }
  const exported = async () =>
    JSON.parse((await r.run(['kv', 'export'], { env })).bytes.toString()) as unknown
  const refused = await r.run(['kv', 'import'], { env, ...keyFile(...many(501), { key: 'b' }) })
  expect([refused.code, await exported()]).toEqual([1, []])
  await r.run(['kv', 'import'], { env, ...keyFile(...many(1_001)) })
  expect(await exported()).toHaveLength(1_001)
})

test('imports and exports several pages of the longest keys', async () => {
  await using r = await openRegistry()
  const keys = many(1_001).map(({ key, value }) => ({
    key: key.padEnd(1_900, 'x'),
    flags: 1,
    value,
  }))
  expect((await r.run(['kv', 'import'], keyFile(...keys))).text).toMatch(/^Created 1,?001 keys/)
  expect(JSON.parse((await r.run(['kv', 'export'])).bytes.toString())).toHaveLength(1_001)
})
