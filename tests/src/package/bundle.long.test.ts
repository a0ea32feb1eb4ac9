/**
 * The files of the package: the command, the licences, and the SDK for CommonJS.
 *
 * @module
 */

import { readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { runInNewContext } from 'node:vm'
import type * as sdk from '@rollcall/client'
import { Child, freePort, ROOT, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { COMMAND } from '../support/run-cli.ts'

type Sdk = typeof sdk

const read = (...path: string[]) => readFileSync(join(ROOT, ...path), 'utf8')
const manifestOf = (folder: string) =>
  JSON.parse(read(folder, 'package.json')) as {
    name: string
    version: string
    bin: Record<string, string>
    dependencies: Record<string, string>
  }

test('the licence file names each package in the bundle, in its version', () => {
  const code = readdirSync(join(ROOT, 'dist'))
    .filter((name) => /\.c?js$/.test(name))
    .map((name) => read('dist', name))
  // The bundler names each module, or at least its package, in a comment.
  const paths = code.join('\n').match(/(?<=^\/\/ )(node_modules\/(@[^/]+\/)?[^/]+\/)+/gm)
  const ofPages = Object.keys(manifestOf('packages/dashboard').dependencies)
    .filter((name) => !name.startsWith('@rollcall/'))
    .map((name) => `node_modules/${name}`)
  const titles = [...new Set([...(paths ?? []), ...ofPages])]
    .map(manifestOf)
    .map(({ name, version }) => `${name} ${version} (`)
  expect(titles.length).toBeGreaterThan(100)
  const [, swagger] = /PACKAGE_VERSION:"(.+?)"/.exec(read('dist/static/swagger-ui-bundle.js')) ?? []
  titles.push(`swagger-ui ${swagger} (`, 'dompurify, in swagger-ui', '@tanstack/virtual-core 3.')
  const licenses = `\n${read('dist/third-party-licenses.txt')}`
  expect(titles.filter((title) => !licenses.includes(`\n${title}`))).toEqual([])
})

test('the commands start with the only line that both BusyBox and the Windows shim of npm run', () => {
  const lines = Object.values(manifestOf('.').bin).map((file) => read(file).split('\n')[0])
  expect(lines).toEqual(['#!/usr/bin/env node', '#!/usr/bin/env node'])
})

test('a node runs without the memory reducer and parallel scavenges, unlike other commands', async () => {
  await using folder = await temporaryFolder()
  const traced = (...args: string[]) =>
    new Child({
      args: [
        '--gc-memory-reducer-start-delay-ms=1',
        '--trace-gc-verbose',
        '--trace-gc-nvp',
        '--import=data:text/javascript,console.log(process.pid,...process.execArgv.slice(4))',
        COMMAND,
        ...args,
      ],
    })
  await using node = traced('server', '--http', '127.0.0.1:0', '--data', folder.path)
  const url = await node.line('its address', (line) => /listening on (\S+)/.exec(line)?.[1])
  await using client = traced('register', 'a', '--address', 'http://a:1', '--server', url)
  const isReducing = ({ stdout }: Child) => stdout.some((line) => line.includes('Memory reducer'))
  // Later versions of Node.js start the node again with the options, and do not trace the reducer.
  const canRestart = 'execve' in process
  await until('the client has run', () => canRestart || isReducing(client) || undefined)
  await client.stop()
  await node.stop()
  const restart = node.stdout.findIndex((line) =>
    line.startsWith(`${node.pid} --no-memory-reducer --no-parallel-scavenge`),
  )
  expect([restart >= 0, isReducing(node)]).toEqual([canRestart, false])
  expect(client.stdout.join()).not.toContain('--no-memory-reducer')
  const helpersMs = node.stdout
    .slice(Math.max(0, restart))
    .flatMap((line) => /background\.scavenge\.parallel"?[=:]([\d.]+)/.exec(line)?.[1] ?? [])
  expect(helpersMs.length).toBeGreaterThan(0)
  // Node.js 26 may give even a single scavenge task to a helper thread.
  if (Number.parseInt(process.versions.node, 10) >= 26) return
  // Without a restart, the first collection may precede the command.
  expect(helpersMs.slice(canRestart ? 0 : 1).filter((ms) => Number(ms) > 0)).toEqual([])
})

test('a node loads a rare library only when a request needs it', async () => {
  await using folder = await temporaryFolder()
  const atExit = `process.on('exit', () => console.log('loaded:', ...Object.keys(require('module')._cache)))`
  const preload = join(folder.path, 'preload.cjs')
  writeFileSync(preload, atExit)
  const options = ['--http', '127.0.0.1:0', '--data', join(folder.path, 'data')]
  await using node = new Child({ args: ['--require', preload, COMMAND, 'server', ...options] })
  const url = await node.line('its address', (line) => /listening on (\S+)/.exec(line)?.[1])
  const answer = await fetch(`${url}/registry/v1/search?mode=regex&q=(`)
  expect(await answer.text()).toContain('is not a valid RE2 pattern')
  await node.stop()
  expect(node.stdout.join().match(/lib-[\w-]+\.cjs/g)).toEqual(['lib-re2js.cjs'])
})

test('a single node does not load the client of etcd, and its largest chunks are Latin-1', () => {
  const server = readdirSync(join(ROOT, 'dist')).find(
    (name) => name.endsWith('.js') && read('dist', name).includes('"rollcall.listening"'),
  )
  const loaded = new Set([server ?? ''])
  for (const name of loaded) {
    const code = read('dist', name).replaceAll('\\\n', '')
    for (const [, chunk = ''] of code.matchAll(/(?:from|import)\s*"\.\/(chunk-\w+\.js)"/g))
      loaded.add(chunk)
  }
  const chunks = Array.from(loaded, (name) => read('dist', name))
  expect(chunks.join()).toContain('// node_modules/fastify/')
  expect(chunks.join().includes('// node_modules/@grpc/')).toBe(false)
  // V8 keeps a source with any other character in twice the memory.
  const large = chunks.filter(({ length }) => length > 500_000)
  expect(large.flatMap((code) => code.match(/[\u0100-\uFFFF]+/g) ?? [])).toEqual([])
})

test('the SDK for CommonJS has the exports of the module, and shares its errors', async () => {
  const require = createRequire(import.meta.url)
  for (const name of ['index', 'browser']) {
    const required = require(join(ROOT, `dist/${name}.cjs`)) as Sdk
    const imported = (await import(pathToFileURL(join(ROOT, `dist/${name}.js`)).href)) as Sdk
    expect(Object.keys(required).toSorted()).toEqual(Object.keys(imported).toSorted())
    expect(new required.RegistryError('unavailable', '') instanceof imported.RegistryError).toBe(
      true,
    )
    expect(new Error('other') instanceof imported.RegistryError).toBe(false)
  }
})

test('the SDK works in a realm of its own, as under Jest', async () => {
  const module = { exports: {} as Sdk }
  const names = Object.getOwnPropertyNames(globalThis)
  const ofLanguage = runInNewContext('Object.getOwnPropertyNames(globalThis)') as string[]
  const ofNode = names.filter((name) => !ofLanguage.includes(name))
  runInNewContext(read('dist/index.cjs'), {
    ...Object.fromEntries(ofNode.map((name) => [name, Reflect.get(globalThis, name)])),
    module,
    require: createRequire(import.meta.url),
  })
  const server = `http://127.0.0.1:${await freePort()}`
  await using client = new module.exports.RollcallClient({ servers: [server] })
  await expect(client.kv.put('a', 'b')).rejects.toMatchObject({
    code: 'unavailable',
    message: `No registry server answered; tried ${server} (ECONNREFUSED).`,
  })
})
