/**
 * Turns the examples of the declared routes, and other valid calls, into requests that succeed, if sent in their order.
 *
 * @module
 */

import { ROUTES } from '@rollcall/protocol/api'
import type { AppHarness, Json } from '../app-harness.ts'
import { fileOf } from '../catalog/backup-files.ts'
import type { SoundCall } from '../bad-input/bad-common-rows.ts'
import { grantShards } from '../catalog/grant-shards.ts'

/** The example of each route by its method and whole path, with 7 for each value of an earlier answer. */
export const SOUND: Readonly<Record<string, SoundCall>> = Object.fromEntries(
  [...ROUTES.values()].map(({ method, path, example: { body, ...others } = {} }) => {
    const inUrl = JSON.stringify(others).replaceAll(/\$[A-Z]+/g, '7')
    const inBody = JSON.stringify({ body }).replaceAll(/"\$[A-Z]+"/g, '7')
    const parts = { ...(JSON.parse(inUrl) as SoundCall), ...(JSON.parse(inBody) as SoundCall) }
    const file = body === '@backup.ndjson' && { body: fileOf([]).toString() }
    return [`${method} ${path}`, { ...parts, ...file }]
  }),
)

export class Sequence {
  readonly #t: AppHarness
  #token: unknown = 7
  #inc: unknown = 7
  #group = ''

  constructor(t: AppHarness) {
    this.#t = t
  }

  /** Creates the instance, key, lease and session that a call may need, and returns its request. */
  async prepare(name: string, sound: SoundCall): Promise<{ line: string; body: unknown }> {
    // A restore needs none of them. It moves the fake clock, after which a write may wait for a turn.
    if (name.endsWith('/restore')) return { line: lineOf(name, sound), body: sound.body }
    const { kv, leases } = this.#t.catalog.catalog
    this.#t.register()
    if (/\/(adopt|held)$/.test(name)) await this.#t.sentinelMachine()
    await kv.put('a', Buffer.from('v'))
    const { id } = await leases.grant({ ttlMs: 5_000 })
    let { path } = sound
    if (name.includes('/leases/{id}')) path = { id: String(id) }
    if (name.includes('/sessions/{id}')) path = await newSession(this.#t)
    if (name.includes('/resource-changes/{id}')) path = await newChange(this.#t)
    this.#group = path?.['name'] ?? 'g'
    const line = lineOf(name, path ? { ...sound, path } : sound)
    const { body } = withIds(sound, { lease: id, token: this.#token, inc: this.#inc })
    return { line: line.replace('inc=7', `inc=${String(this.#inc)}`), body }
  }

  /** Keeps the parts of an answer that later calls need. */
  async learn(name: string, answer: string): Promise<void> {
    if (/\/(acquire|campaign)$/.test(name)) this.#token = (JSON.parse(answer) as Json)['token']
    if (name.startsWith('PUT') && name.endsWith('/{member}')) {
      this.#inc = (JSON.parse(answer) as Json)['inc']
      this.#token = await grantShards(this.#t, this.#group)
    }
  }
}

/** Creates a session without an owner. */
export function newSession({ catalog: { catalog } }: AppHarness): Promise<{ readonly id: string }> {
  return catalog.sessions.create({ ttlMs: undefined, atEnd: 'release', lockDelayMs: 0, note: '' })
}

/** Makes a change in the history of resources. */
async function newChange({ catalog: { catalog } }: AppHarness): Promise<{ readonly id: string }> {
  const id = `change-${catalog.status().revision}`
  await catalog.resources.add({ type: 'note', ns: 'pool' }, { properties: { id } }, { change: id })
  return { id }
}

/** The content of the catalog for the rows. */
export async function fill({ catalog: { catalog } }: AppHarness): Promise<void> {
  await catalog.kv.put('a', Buffer.from('v'))
  await catalog.namespaces.create('', { name: 'shop', kind: 'inner' })
  await catalog.namespaces.create('shop', { name: 'db', kind: 'leaf' })
  await catalog.namespaces.create('shop', { name: 'parts', kind: 'inner' })
  const machine = { id: 'm-1', properties: { hostname: 'h1' } }
  await catalog.resources.add({ type: 'machine', ns: 'pool' }, machine)
}

/** Replaces the lease and the token of a call with existing ones. */
function withIds(sound: SoundCall, ids: Readonly<Record<string, unknown>>): SoundCall {
  const { body } = sound
  if (typeof body !== 'object' || body === null || Array.isArray(body)) return sound
  const known = Object.entries(ids).filter(([field]) => field in body)
  return { ...sound, body: { ...body, ...Object.fromEntries(known) } }
}

/** Returns the request line of an operation with its path parameters and query. */
export function lineOf(name: string, { path = {}, query }: SoundCall): string {
  const filled = name.replaceAll(
    /\{(\w+)\}/g,
    (_, param: string) => path[param] ?? DEFAULTS[param] ?? '',
  )
  return query === undefined ? filled : `${filled}?${query}`
}

const DEFAULTS: Readonly<Record<string, string>> = {
  service: 'web',
  id: 'a',
  name: 'g',
  member: 'm',
}
