import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { lstat, mkdtemp, readFile, readdir, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistry, type Registry } from '../../testing/registry.ts'
import { begin, run, type RunOptions } from '../../testing/run.ts'
import { standIn } from '../../testing/stand-in.ts'

async function setUp() {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-cli-backup-'))
  const registry = await openRegistry()
  const put = async (key: string, value: string) => {
    await registry.t.catalog.catalog.kv.put(key, Buffer.from(value))
  }
  await put('a', '1')
  await put('b', 'x'.repeat(100_000))
  return {
    registry,
    put,
    folder,
    file: join(folder, 'catalog.ndjson'),
    async [Symbol.asyncDispose]() {
      await registry[Symbol.asyncDispose]()
      await rm(folder, { recursive: true, force: true })
    },
  }
}

/** Runs a restore and advances the registry's clock meanwhile, so that its view is refreshed. */
function restore(registry: Registry, ...args: string[]) {
  return restoreWith(registry, args, {})
}

async function restoreWith({ t, run: runOn }: Registry, args: string[], options: RunOptions) {
  const running = runOn(['restore', ...args], options)
  let isOver = false
  const over = () => {
    isOver = true
  }
  running.then(over, over)
  const look = async () => {
    await t.catalog.clock.advance(100)
    return isOver || undefined
  }
  await until('it has ended', look, { everyMs: 2 })
  return running
}

test.each(['plain', 'packed'])('saves the catalog to a file and restores it (%s)', async (how) => {
  await using s = await setUp()
  const saved = await s.registry.run(['backup', s.file])
  expect(saved).toMatchObject({ code: 0, err: [] })
  expect(saved.text).toMatch(/^Saved 2 records as of revision 2 to .*, \d+\.\d KiB\.$/)
  expect(await readdir(s.folder)).toEqual(['catalog.ndjson'])
  if (how === 'packed') await writeFile(s.file, gzipSync(await readFile(s.file)))
  await s.put('later', '3')
  const done = await restore(s.registry, s.file)
  expect([done.code, done.text]).toEqual([
    0,
    expect.stringMatching(/^Restored 2 records at revision /),
  ])
  const { kv } = s.registry.t.catalog.catalog
  expect(kv.list({ prefix: '', limit: 9 }).entries.map(({ key }) => key)).toEqual(['a', 'b'])
})

test('counts a single record in the singular', async () => {
  await using s = await setUp()
  await s.registry.t.catalog.catalog.kv.delete('b')
  expect((await s.registry.run(['backup', s.file])).text).toMatch(/^Saved 1 record as of /)
  expect((await restore(s.registry, s.file, '--dry-run')).text).toContain('with 1 record, ')
  expect((await restore(s.registry, s.file)).text).toMatch(/^Restored 1 record at /)
})

test('prints a backup to a pipe, and to a terminal only with "-"', async () => {
  await using s = await setUp()
  const piped = await s.registry.run(['backup'])
  expect(piped).toMatchObject({ code: 0, out: [], err: [] })
  expect(piped.bytes.toString()).toMatch(/^\{"format":"rollcall-backup".*\n\{"end":true,.*\}\n$/s)
  const shown = await s.registry.run(['backup'], { isTerminal: true })
  expect(shown).toMatchObject({ code: 2, err: [expect.stringContaining('Name a file')] })
  expect(shown.bytes).toHaveLength(0)
  expect(
    (await s.registry.run(['backup', '-'], { isTerminal: true })).bytes.length,
  ).toBeGreaterThan(100)
})

test.each(['backup', 'kv export --file', 'resource export machine --file'])(
  '%s writes through a link and a pipe, and explains a missing folder',
  async (line) => {
    const command = line.split(' ')
    await using s = await setUp()
    const [link, pipe] = [join(s.folder, 'link'), join(s.folder, 'pipe')]
    await symlink(s.file, link)
    execFileSync('mkfifo', [pipe])
    expect((await s.registry.run([...command, link])).code).toBe(0)
    const [piped, { code }] = await Promise.all([
      readFile(pipe),
      s.registry.run([...command, pipe]),
    ])
    expect([code, piped.length]).toEqual([0, (await readFile(s.file)).length])
    expect([(await lstat(link)).isSymbolicLink(), (await lstat(pipe)).isFIFO()]).toEqual([
      true,
      true,
    ])
    expect(await s.registry.run([...command, join(s.folder, 'missing/file')])).toMatchObject({
      code: 2,
      err: [expect.stringMatching(/missing.file \(ENOENT\); its folder does not exist/)],
    })
  },
)

test('restores from a pipe, also after a preview, and from standard input', async () => {
  await using s = await setUp()
  const { bytes } = await s.registry.run(['backup'])
  execFileSync('mkfifo', [s.file])
  const atTerminal = { confirm: () => expect.unreachable() }
  const restoring = restoreWith(s.registry, [s.file], atTerminal)
  await writeFile(s.file, bytes)
  expect((await restoring).text).toMatch(/^Restored 2 records/)
  const restoreInput = (input: Buffer) => restoreWith(s.registry, ['-'], { input })
  expect((await restoreInput(gzipSync(bytes))).text).toMatch(/^Restored 2 records/)
  for (const broken of [bytes.subarray(0, -200), Buffer.alloc(0), Buffer.alloc(100_000, 'y\n')]) {
    expect((await restoreInput(broken)).code).toBe(1)
  }
  expect((await restoreWith(s.registry, ['-'], atTerminal)).err.join()).toContain('is a terminal')
})

test('prints the results of backup and restore as JSON', async () => {
  await using s = await setUp()
  const saved = await s.registry.run(['backup', s.file, '--json'])
  const { length: bytes } = await readFile(s.file)
  expect(JSON.parse(saved.text)).toEqual({ file: s.file, revision: 2, count: 2, bytes })
  const done = await restore(s.registry, s.file, '--json')
  expect(JSON.parse(done.text)).toMatchObject({ generation: 2, count: 2, replacedWrites: 0 })
})

test('a dry run that finds nothing to delete says that edits are reverted', async () => {
  await using s = await setUp()
  await s.put('edited', 'old')
  await s.registry.run(['backup', s.file])
  await s.put('edited', 'new')

  const preview = await restore(s.registry, s.file, '--dry-run')

  expect(preview.out.at(-1)).toBe('The restore would delete nothing.')
  expect(preview.err.join()).toContain('would also return to its old state')
  expect((await restore(s.registry, s.file)).err.join()).not.toContain('old state')
})

test('a dry run checks the backup and changes nothing', async () => {
  await using s = await setUp()
  await s.registry.run(['backup', s.file])
  await s.put('later', '3')
  const done = await restore(s.registry, s.file, '--dry-run')
  expect(done.text).toContain('is complete, with 2 records')
  expect(done.out.at(-1)).toBe('The restore would delete 1 key.')
  expect(s.registry.t.catalog.catalog.kv.get('later')).toBeDefined()
})

test('rejects a damaged file with the line number, and a missing file', async () => {
  await using s = await setUp()
  await s.registry.run(['backup', s.file])
  const text = await readFile(s.file, 'utf8')
  await writeFile(s.file, text.replace('"v":"MQ=="', '"v":"Mg=="'))
  const refused = await restore(s.registry, s.file)
  expect(refused).toMatchObject({ code: 1, err: [expect.stringMatching(/^Line 4: the checksum/)] })
  const missing = await s.registry.run(['restore', join(s.folder, 'nothing')])
  expect(missing).toMatchObject({ code: 2, err: [expect.stringContaining('cannot be read')] })
})

test.each([
  ['ends early', '{"k":"k/a","v":""}\n'],
  [
    'has a wrong checksum',
    '{"k":"k/a","v":""}\n{"end":true,"count":1,"sha256":"0","revision":1}\n',
  ],
])('a download that %s creates no file and keeps an existing one', async (_, body) => {
  await using s = await setUp()
  await using far = await standIn(() => (response) => {
    response.writeHead(200, { 'content-type': 'application/x-ndjson' }).end(body)
  })
  const env = { ROLLCALL_SERVER: far.url }
  const none = await run(['backup', s.file], { env })
  expect(none).toMatchObject({ code: 1, err: [expect.stringContaining('Take it again')] })
  expect(await readdir(s.folder)).toEqual([])
  await writeFile(s.file, 'the backup of yesterday')
  expect((await run(['backup', s.file], { env })).code).toBe(1)
  expect(await readFile(s.file, 'utf8')).toBe('the backup of yesterday')
  const link = join(s.folder, 'latest')
  await symlink(s.file, link)
  expect((await run(['backup', link], { env })).code).toBe(1)
  expect(await readFile(link, 'utf8')).toBe('the backup of yesterday')
  expect(existsSync(`${s.file}.partial`)).toBe(false)
})

test.each([
  [['backup', '-'], 'the output is not a complete backup'],
  [['backup', 'FILE'], 'no file was written'],
  [['restore', 'FILE'], 'If the registry has received the whole file, it continues'],
  [['restore', 'FILE', '--dry-run'], 'Nothing was changed'],
])('%j reports what an interrupt leaves behind', async (argv, sentence) => {
  await using s = await setUp()
  await writeFile(s.file, '"yesterday"')
  const mute = () => {}
  await using far = await standIn(({ path }) =>
    path.endsWith('/backup')
      ? (response) =>
          response.writeHead(200, { 'content-type': 'application/x-ndjson' }).flushHeaders()
      : mute,
  )
  const env = { ROLLCALL_SERVER: far.url }
  const running = begin(
    argv.map((arg) => (arg === 'FILE' ? s.file : arg)),
    { env },
  )
  await until('it was asked', () => far.seen[0], { everyMs: 2 })
  running.stop()
  expect(await running.code).toBe(1)
  expect(running.err).toEqual([expect.stringContaining(sentence)])
  expect(await readdir(s.folder)).toEqual(['catalog.ndjson'])
})

test('previews and restores one subtree', async () => {
  await using s = await setUp()
  await s.registry.run(['ns', 'create', 'db'])
  await s.registry.run(['resource', 'add', 'alarm', 'name=cpu', '--ns', 'db'])
  await s.registry.run(['backup', s.file])
  await s.registry.run(['ns', 'delete', 'db'])
  const { out } = await restore(s.registry, s.file, '--ns', '/db', '--dry-run')
  expect(out.slice(1).map((line) => line.trim().replaceAll(/ +/g, ' '))).toEqual([
    'added namespace db -',
    'added alarm db cpu',
    'Preview of /db: 2 added, 0 changed, 0 removed, 0 skipped, 0 unchanged. Nothing was changed.',
  ])
  expect((await restore(s.registry, s.file, '--ns', 'db')).text).toContain('Restored db: 2 added')
  expect((await restore(s.registry, s.file, '--ns', '')).code).toBe(2)
})

test('asks a person before an empty backup replaces data, and warns a script', async () => {
  await using s = await setUp()
  const { kv, machines } = s.registry.t.catalog.catalog
  const full = join(s.folder, 'full.ndjson')
  await s.registry.run(['backup', full])
  for (const key of 'ab') await kv.delete(key)
  await machines.register('web-1', {})
  await s.registry.run(['backup', s.file])
  const silent = { confirm: () => expect.unreachable() }
  expect(await restoreWith(s.registry, [s.file], silent)).toMatchObject({ code: 0, err: [] })
  expect(await restoreWith(s.registry, [full], silent)).toMatchObject({ code: 0, err: [] })

  const declined = await restoreWith(s.registry, [s.file], {
    confirm: () => Promise.resolve(false),
  })
  expect([declined.code, kv.peek('a') !== undefined]).toEqual([1, true])
  expect(declined.err.join()).toMatch(/is empty.*would delete 2 keys.*Nothing was changed/)
  await s.registry.run(['ns', 'create', 'db'])
  const warned = { code: 0, err: [expect.stringContaining('The backup is empty')] }
  expect(await restore(s.registry, s.file, '--ns', '/', '--dry-run')).toMatchObject(warned)
  for (const [args, options] of [
    [[], { confirm: () => Promise.resolve(true) }],
    [['--yes'], silent],
    [[], {}],
  ] as const) {
    await s.put('a', '1')
    const { code, err } = await restoreWith(s.registry, [s.file, ...args], options)
    expect({ code, err: err.slice(0, 1) }).toMatchObject(warned)
    expect(kv.peek('a')).toBeUndefined()
  }
})
