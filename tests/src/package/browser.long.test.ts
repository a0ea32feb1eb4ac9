/**
 * The SDK for browsers, as the package contains it.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import { ROOT, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type * as BrowserSdk from '../../../packages/client/src/browser/index.ts'
import { registration } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'

const DIST = join(ROOT, 'dist')
const BROWSER_SDK = join(DIST, 'browser.js')
const COMPRESSED_MAX_BYTES = 22 * 1_024

test('is small, and one file without imports', async () => {
  const code = await readFile(BROWSER_SDK)
  expect(gzipSync(code).length).toBeLessThanOrEqual(COMPRESSED_MAX_BYTES)
  expect(importsOf(code.toString())).toEqual([])
})

test.each(['index.js', 'browser.js'])('%s does not contain the schemas', async (name) => {
  const code = await readFile(join(DIST, name), 'utf8')
  // A description in the schemas.
  expect(code).not.toContain('Epoch milliseconds')
  expect(importsOf(code).filter((from) => from.startsWith('./chunk-'))).toEqual([])
})

test('finds and watches services, keys and namespaces of a node', async () => {
  await using server = await startServer()
  const { connect } = (await import(pathToFileURL(BROWSER_SDK).href)) as typeof BrowserSdk
  await using registry = connect({ server: server.url })
  const { client } = registry
  const { signal } = new AbortController()

  const at = { service: 'shop', id: 'till-1' }
  const seen: string[][] = []
  registry.service('shop').on('change', (all) => seen.push(all.map(({ id }) => id)))
  await client.register(at, registration())
  expect((await client.service('shop'))?.instances).toMatchObject([at])
  await until('the instance is seen', () => seen.at(-1)?.includes('till-1') || undefined)
  await client.cancel(at)
  await until('its end is seen', () => seen.at(-1)?.length === 0 || undefined)

  const keys = client.kv.watch({ prefix: 'a/', signal })[Symbol.asyncIterator]()
  expect((await keys.next()).value).toMatchObject({ kind: 'snapshot', entries: [] })
  await client.kv.put('a/b', 'ä')
  const puts = [{ key: 'a/b', value: Buffer.from('ä') }]
  expect((await keys.next()).value).toMatchObject({ kind: 'change', puts })
  expect((await client.kv.get('a/b'))?.value).toEqual(new Uint8Array(Buffer.from('ä')))
  expect(await client.kv.get('a/c')).toBeUndefined()

  const namespaces = client.namespaces.watch({ signal })[Symbol.asyncIterator]()
  expect((await namespaces.next()).value).toMatchObject({ kind: 'snapshot' })
  await client.namespaces.create('', { name: 'shop', kind: 'leaf' })
  const changes = [{ kind: 'created', path: 'shop' }]
  expect((await namespaces.next()).value).toMatchObject({ kind: 'change', changes })
})

/** Returns the modules that a bundle imports at its start or later. */
function importsOf(code: string): string[] {
  const found = code.matchAll(/\b(?:from|import)\s*\(?\s*["']([^"']+)["']/g)
  return [...found].map(([, name = '']) => name)
}
