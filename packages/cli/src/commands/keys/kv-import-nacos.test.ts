import { expect, test } from 'vitest'
import { readNacosExport } from '@rollcall/inventory/nacos-export'
import { openRegistry } from '../../testing/registry.ts'
import { zipOf, type ZipEntry } from '../../testing/zip.ts'

const METADATA = `metadata:
- dataId: orders.yaml
  group: DEFAULT_GROUP
  type: yaml
- {appName: shop, dataId: 订单, desc: '', group: '2024', type: json}
`
const ORDERS = { name: 'DEFAULT_GROUP/orders.yaml', content: 'limit: 1\r\n' }
const RULES = { name: '2024/订单', content: '["é"]' }
const FIRST_FORM = [ORDERS, RULES, { name: '.meta.yml', content: 'G.orders~yaml.app=shop\r\n' }]
const SECOND_FORM = [ORDERS, RULES, { name: '.metadata.yml', content: METADATA }]
const CONTENTS = {
  'nacos/public/DEFAULT_GROUP/orders.yaml': ORDERS.content,
  'nacos/public/2024/订单': RULES.content,
}

const read = (entries: readonly ZipEntry[] | Buffer) =>
  readNacosExport(Buffer.isBuffer(entries) ? entries : zipOf(entries), {
    name: 'The input',
    namespace: '',
    env: 'prod',
  })

test('imports an export into a namespace, with a preview and with its types', async () => {
  await using r = await openRegistry()
  const input = zipOf([...SECOND_FORM, { name: 'README.md' }])
  const words = ['kv', 'import', '--namespace', 'dev']

  expect(await r.run([...words, '--dry-run'], { input })).toMatchObject({
    out: [
      'create "nacos/dev/DEFAULT_GROUP/orders.yaml"',
      'create "nacos/dev/2024/订单"',
      'Would create 2 keys and change 0; 0 unchanged.',
    ],
    err: [expect.stringContaining('Skipped "README.md": its path is not GROUP/DATA_ID.')],
  })
  expect((await r.run(words, { input })).text).toMatch(/^Created 2 keys/)
  expect(JSON.parse((await r.run([...words, '--json'], { input })).text)).toMatchObject({
    unchanged: 2,
    skipped: [{ path: 'README.md' }],
  })
  expect(JSON.parse((await r.run(['kv', 'export'])).bytes.toString())).toEqual([
    { key: 'nacos/dev/2024/订单', flags: 4, value: Buffer.from(RULES.content).toString('base64') },
    { key: 'nacos/dev/DEFAULT_GROUP/orders.yaml', flags: 0, value: btoa(ORDERS.content) },
  ])
})

test("takes the node's env for the default namespace, and refuses options of the other format", async () => {
  await using r = await openRegistry()
  const input = zipOf([ORDERS])
  const { env } = JSON.parse((await r.run(['whoami', '--json'])).text) as { env: string }

  for (const options of [[], ['--namespace', env]]) {
    const { out } = await r.run(['kv', 'import', '--dry-run', ...options], { input })
    expect(out[0]).toBe('create "nacos/public/DEFAULT_GROUP/orders.yaml"')
  }
  for (const [options, given, sentence] of [
    [['--prefix', 'dev'], input, 'Use --namespace'],
    [['--namespace', 'a/b'], input, 'must not contain "/"'],
    [['--namespace', 'dev'], '[]', 'is not a zip archive'],
  ] as const) {
    const { code, err } = await r.run(['kv', 'import', ...options], { input: given })
    expect({ code, err }).toEqual({ code: 2, err: [expect.stringContaining(sentence)] })
  }
})

const renamed = (rename: (name: string) => string | Buffer) => (entry: ZipEntry) => ({
  ...entry,
  name: rename(entry.name.toString()),
  flags: 0,
})
const GBK = Buffer.concat([Buffer.from('2024/'), Buffer.from('b6a9b5a5', 'hex')])
const REPACKED: Record<string, (entry: ZipEntry) => ZipEntry | ZipEntry[]> = {
  'as exported': (entry) => entry,
  'stored, without the flag for UTF-8': (entry) => ({ ...entry, method: 0, flags: 0 }),
  'in two folders, with backslashes': renamed((name) => `a/b/${name}`.replaceAll('/', '\\')),
  'with names in GBK': renamed((name) => (name === RULES.name ? GBK : `./${name}`)),
  'by macOS': (entry) => [
    { name: 'export/' },
    { name: 'export/2024/.DS_Store' },
    { name: `__MACOSX/export/${entry.name.toString().replace(/[^/]+$/, '._$&')}` },
    renamed((name) => `export/${name}`)(entry),
  ],
  'by Notepad': ({ name, content = '' }) => ({
    name,
    content: name.toString().startsWith('.')
      ? `\uFEFF${content.toString().replaceAll('\n', '\r\n')}`
      : Buffer.from(`\uFEFF${content.toString()}`, 'utf16le'),
  }),
}

test.each(Object.entries(REPACKED))('reads both forms %s', async (_, repack) => {
  for (const form of [FIRST_FORM, [ORDERS, RULES], SECOND_FORM]) {
    const { keys } = await read(form.flatMap(repack))

    const pairs = keys.map(({ key, value }) => [key, Buffer.from(value).toString()])
    expect(Object.fromEntries(pairs)).toEqual(CONTENTS)
    expect(keys[1]?.flags).toBe(form === SECOND_FORM ? '4' : undefined)
  }
})

test('says what it skips, and that secrets are not encrypted', async () => {
  const content = `${METADATA}- { group: G, dataId: cipher-é }`
  const others = ['G/cipher-e\u0301', 'G/new', 'G/old/x', '.git/config', 'G/Thumbs.db']

  const { keys, warnings } = await read([
    ORDERS,
    { name: '.metadata.yml', content },
    ...others.map((name) => ({ name })),
  ])

  expect(keys).toHaveLength(2)
  expect(warnings).toEqual([
    'Skipped "G/new": .metadata.yml does not list it.',
    'Skipped "G/old/x": its path is not GROUP/DATA_ID.',
    'Skipped "2024/订单": .metadata.yml lists it, but it has no file.',
    'Skipped ".git/config" and 1 more: an operating system or an editor has added it.',
    expect.stringMatching(/^Rollcall stores "nacos\/public\/G\/cipher-é" without encryption/),
  ])
})

const named = (...names: string[]) => names.map((name) => ({ name }))
const withCount = (zip: Buffer, count: number) => {
  zip.writeUInt16LE(count, zip.length - 12)
  return zip
}

test.each<[ZipEntry[] | Buffer, RegExp]>([
  [withCount(zipOf([ORDERS]), 50_001), /has 50001 entries, and the limit is 50000/],
  [[{ ...ORDERS, sizeBytes: 2 ** 28 + 1 }], /268435457 unpacked bytes, and the limit/],
  [[{ ...ORDERS, sizeBytes: 2 ** 20 + 1 }], /orders.yaml": It has 1048577 bytes, and the limit/],
  [[ORDERS, { name: '.metadata.yml', sizeBytes: 2 ** 25 }], /metadata.yml" has 33554432 bytes/],
  [
    [{ ...ORDERS, content: Buffer.alloc(2 ** 21), sizeBytes: 9 }],
    /damaged .*invalid uncompressed size/,
  ],
  [[{ ...ORDERS, checksum: 1 }], /damaged .*wrong checksum/],
  [zipOf([ORDERS]).subarray(0, 60), /damaged or incomplete/],
  [[{ ...ORDERS, flags: 1 }], /uses a password/],
  [[{ ...ORDERS, method: 14 }], /other than Deflate/],
  [[{ ...ORDERS, unixMode: 0o120_777 }], /symbolic link/],
  [
    [{ ...ORDERS, content: Buffer.from('0ab6a9', 'hex') }],
    /yaml": It is not valid UTF-8 in line 2/,
  ],
  [[{ name: Buffer.from('G/é', 'latin1'), flags: 0 }], /neither UTF-8 nor GBK/],
  [named('G/a\nb'), /without control characters/],
  [[ORDERS, ORDERS], /is repeated/],
  [named('dev/.meta.yml', 'dev/G/a', 'test/.metadata.yml'), /several exports/],
  [named('x/README', 'x/G/a'), /whether "x\/" is a group/],
  [named('orders.yaml'), /no Nacos configuration.\nSkipped "orders.yaml"/],
  [[], /no Nacos configuration/],
  [[ORDERS, { name: '.metadata.yml', content: 'metadata:\n- group: G' }], /:2: "dataId" must/],
  [[ORDERS, { name: '.metadata.yml' }], /"metadata" is missing/],
])('refuses the archive %#', async (entries, sentence) => {
  await expect(read(entries)).rejects.toThrow(sentence)
})
