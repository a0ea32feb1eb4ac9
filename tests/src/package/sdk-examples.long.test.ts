/**
 * The examples of the SDK, compiled and run as users would: with the built package and a real node.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { LeaseKeeper, Registrar, RollcallClient, connect } from '@rollcall/client'
import { Child, freePort, ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson, instanceUrl } from '../support/http.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const run = promisify(execFile)

const END = 'end of the example'
/** What the page declares once, for all its examples. */
const DECLARED = `import { connect } from 'rollcall'
const registry = connect()
const { client } = registry
`

const PAGES = ['README.md', 'docs/use/sdk.md', 'docs/use/settings.md', 'docs/reference/sdk.md']

test.each(PAGES)('the examples of %s run', async (page) => {
  await using node = await startServer()
  await using billing = await startBilling(node)
  await using folder = await temporaryFolder()
  // `register` connects to its port.
  const port = `port: ${await freePort()}`
  const examples = (await examplesOf(page)).map((text) => {
    const declared = text.includes('const registry =') ? '' : DECLARED
    return `${declared}${text.replaceAll('port: 8080', port)}console.log('${END}')\n`
  })
  expect(examples).not.toEqual([])
  await linkPackage(folder.path)
  const files = await compiled(folder.path, examples)

  for (const [at, file] of files.entries()) {
    await using child = new Child({
      args: [file],
      cwd: folder.path,
      env: { ROLLCALL_SERVER: node.url },
    })
    const ended = (line: string) => (line === END ? true : undefined)
    await child.line(`the end of example ${at + 1} of ${page}:\n${examples[at]}`, ended)
    expect(await child.stop('SIGTERM')).toBeOneOf([
      { code: null, signal: 'SIGTERM' },
      { code: 0, signal: null },
    ])
    expect(child.stderr).toEqual([])
  }
  expect(billing.requests).toBeGreaterThanOrEqual(page === 'docs/use/sdk.md' ? 1 : 0)
})

test('the pages of the SDK have every export and every call', async () => {
  const pages = ['use', 'reference'].map((part) =>
    readFile(join(ROOT, 'docs', part, 'sdk.md'), 'utf8'),
  )
  const text = (await Promise.all(pages)).join('\n')
  const code = [...text.matchAll(/```[^]*?```|`[^`\n]+`/g)].join(' ')
  const named = new Set(code.match(/\w+/g))
  const types = await readFile(join(ROOT, 'dist/index.d.ts'), 'utf8')
  const exported = [...types.matchAll(/^export (?:type )?\{(.*)\}/gm)]
    .flatMap(([, names = '']) => names.split(','))
    .map((name) => name.trim())
  expect(exported).toContain('connect')

  await using registry = connect({ server: 'http://127.0.0.1:1' })
  const { client } = registry
  const { kv, leases, backups, namespaces, resources, types: resourceTypes } = client
  const parts = [registry, registry.service('a'), client, kv, leases, backups, namespaces]
  const calls = [...parts, resources, resourceTypes, client.sentinel]
    .map((part) => Object.getPrototypeOf(part) as object)
    .concat([Registrar.prototype, LeaseKeeper.prototype, RollcallClient.prototype])
    .flatMap((prototype) => Object.getOwnPropertyNames(prototype))
    .filter((name) => name !== 'constructor')
  expect([...exported, ...calls].filter((name) => !named.has(name))).toEqual([])
})

/** The service that the examples use. It answers with the path of the request. */
async function startBilling(node: Server) {
  const server = createServer((request, response) => {
    response
      .setHeader('content-type', 'application/json')
      .end(JSON.stringify({ path: request.url }))
    billing.requests += 1
  })
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve)
  })
  const billing = {
    requests: 0,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections()
      server.close()
    },
  }
  const { port } = server.address() as AddressInfo
  const body = { addresses: [`http://127.0.0.1:${port}`], ttlMs: 3_600_000 }
  await callJson(instanceUrl(node.url, 'billing', 'b-1'), { method: 'PUT', body })
  return billing
}

async function examplesOf(page: string): Promise<readonly string[]> {
  const text = await readFile(join(ROOT, page), 'utf8')
  return [...text.matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, example = '']) => example)
}

/** Writes each example as a module, and returns the paths of the compiled ones. */
async function compiled(folder: string, examples: readonly string[]): Promise<readonly string[]> {
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }')
  const files = examples.map((_, at) => join(folder, `example-${at + 1}.ts`))
  for (const [at, file] of files.entries()) await writeFile(file, examples[at] ?? '')
  const options = ['--strict', '--target', 'es2022', '--module', 'nodenext', '--skipLibCheck']
  const types = ['--types', 'node', '--typeRoots', join(ROOT, 'node_modules/@types')]
  const compiler = join(ROOT, 'node_modules/typescript-native/bin/tsc')
  await run(process.execPath, [compiler, ...options, ...types, ...files], { cwd: folder }).catch(
    (error: { stdout: string }) => expect.fail(error.stdout),
  )
  return files.map((file) => file.replace(/\.ts$/, '.js'))
}

async function linkPackage(folder: string): Promise<void> {
  await mkdir(join(folder, 'node_modules'))
  await symlink(ROOT, join(folder, 'node_modules/rollcall'))
}
