import { once } from 'node:events'
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Worker } from 'node:worker_threads'
import { deflateRawSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../testing/temporary-folder.ts'
import { ReleaseFiles } from './release-files.ts'

const filesOf = (release: string) => ({
  'page.html': `page of ${release}`,
  'lib-a.cjs': `exports.text = require('node:path').basename('/${release}'); this.stack = new Error().stack`,
  'lib-b.cjs': `module.exports = ['${release}']`,
  'worker.js': `process.getBuiltinModule('worker_threads').parentPort.postMessage(['${release}', new Error().stack]) // 支付`,
})

function install(folder: string, release: string) {
  mkdirSync(folder)
  const index: Record<string, number[]> = {}
  let content = Buffer.alloc(0)
  for (const [path, text] of Object.entries(filesOf(release))) {
    writeFileSync(join(folder, path), text)
    const deflated = deflateRawSync(text)
    index[path] = [content.length, deflated.length]
    content = Buffer.concat([content, deflated])
  }
  const json = Buffer.from(JSON.stringify(index))
  const header = Buffer.from(Uint32Array.of(json.length).buffer)
  writeFileSync(join(folder, 'release.archive'), Buffer.concat([header, json, content]))
}

/** Real hooks cannot be removed from a process, so only the tests of the package register them. */
function hostOf(node: 20 | 24, execArgv: string[] = []) {
  const calls: unknown[] = []
  const register = (url: URL, options: object) => calls.push([url.href, options])
  const registerHooks = (hooks: object) => calls.push(Object.keys(hooks))
  const modules = node === 20 ? { register } : { register, registerHooks }
  return { modules, process: { execArgv, env: {} }, calls }
}

async function setUp(host = hostOf(24)) {
  const temporary = await temporaryFolder()
  const folder = join(temporary.path, 'my dist')
  install(folder, 'old')
  const urlOf = (path: string) => pathToFileURL(join(folder, path))
  const main = urlOf('main.js').href
  const remove = () => rmSync(folder, { recursive: true })
  const upgrade = () => {
    renameSync(folder, `${folder}.old`)
    install(folder, 'new')
    rmSync(`${folder}.old`, { recursive: true })
  }
  const dispose = () => temporary[Symbol.asyncDispose]()
  const files = ReleaseFiles.open(main, host)
  return { files, main, urlOf, remove, upgrade, [Symbol.asyncDispose]: dispose }
}

test('an unchanged installation is read from the disk', async () => {
  await using it = await setUp()
  expect(it.files.replaced(it.urlOf('page.html'))).toBeUndefined()
  expect(it.files.threadEntry('worker', it.main)).toEqual(it.urlOf('worker.js'))
  expect(it.files.require('./lib-b.cjs')).toEqual(['old'])
})

test.for(['upgrade', 'remove'] as const)(
  'after the step %s, files, libraries and threads are those of the start',
  async (step) => {
    await using it = await setUp()
    it[step]()

    expect(it.files.replaced(it.urlOf('page.html'))?.toString()).toBe('page of old')
    expect(it.files.require('./lib-a.cjs')).toEqual({
      text: 'old',
      stack: expect.stringContaining('my dist/lib-a.cjs:1:'),
    })
    expect(it.files.require('./lib-b.cjs')).toEqual(['old'])
    expect(it.files.require('node:path')).toHaveProperty('sep')
    const [message] = await once(new Worker(it.files.threadEntry('worker', it.main)), 'message')
    expect(message).toEqual(['old', expect.stringContaining(`${it.urlOf('worker.js').href}:1:`)])
  },
)

test('a library runs once, also across an upgrade', async () => {
  await using it = await setUp()
  const before = it.files.require('./lib-a.cjs')
  it.upgrade()
  expect(it.files.require('./lib-a.cjs')).toBe(before)
  expect(it.files.require('./lib-b.cjs')).toBe(it.files.require('./lib-b.cjs'))
})

test.for(['manual.html', 'constructor', '../my dust/page.html'])(
  'the archive has no file %s',
  async (path) => {
    await using it = await setUp()
    it.upgrade()
    expect(it.files.replaced(it.urlOf(path))).toBeUndefined()
  },
)

test.for(['js', 'ts'])('without an archive, a thread has a .%s file beside its parent', (type) => {
  const files = ReleaseFiles.open(import.meta.url, hostOf(24))
  expect(files.threadEntry('worker', `file:///a/b.${type}`).href).toBe(`file:///a/worker.${type}`)
})

const ARCHIVE = { url: expect.stringMatching(/release\.archive$/), fd: expect.any(Number) }

test.for([
  [24, ['--require', 'apm'], [['resolve', 'load']]],
  [20, [], [[expect.stringMatching(/\/archive-hooks\.js$/), { data: ARCHIVE }]]],
  [20, ['--require', 'apm'], []],
] as const)(
  'on Node.js %i with %j, hooks are registered at most once, and only after an upgrade',
  async ([node, execArgv, calls]) => {
    const host = hostOf(node, [...execArgv])
    await using it = await setUp(host)
    expect(await it.files.import('node:path')).toHaveProperty('sep')
    expect(host.calls).toEqual([])

    it.upgrade()
    await it.files.import('node:path')
    await it.files.import('node:path')

    expect(host.calls).toEqual(calls)
  },
)
