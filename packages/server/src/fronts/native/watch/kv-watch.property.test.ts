import type { KvEvent, KvSnapshotEvent } from '@rollcall/protocol'
import { rounds, eventsOf, type EventSourceMessage } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../../testing/catalog/catalog-harness.ts'
import { SteppedWatches } from '../../../testing/connections/stepped-watches.ts'
import { PrefixSet } from './prefix-set.ts'

/** One prefix of the second watch contains another. */
const PREFIXES = [['a/'], ['a/', 'c/', 'a/b/']]
/** With this many watchers, changes are collected for a moment. */
const OTHERS = [0, 150]
const KEYS = ['a/1', 'a/b/1', 'a/b/2', 'b', 'c/1', 'c/2', 'c/3']

/** A client that applies each event and remembers its position. */
class Client {
  readonly known = new Map<string, string>()
  id: string | undefined
  readonly #begun = new Set<string>()
  /** The last applied revision, to skip repeated events. */
  #done = 0

  read(text: string): void {
    for (const event of eventsOf(text)) this.#event(event)
  }

  /** Reconnects. Events after the last id are sent again. */
  connected(): void {
    this.#begun.clear()
  }

  #event({ event, id, data: text }: EventSourceMessage): void {
    const data: unknown = JSON.parse(text)
    if (event === 'resync') this.#begun.clear()
    if (event === 'kv-snapshot') this.#page(data as KvSnapshotEvent)
    if (event === 'kv') this.#changes(data as KvEvent)
    this.id = id ?? this.id
  }

  #page({ prefix, entries, revision }: KvSnapshotEvent): void {
    if (!this.#begun.has(prefix)) {
      for (const key of this.known.keys()) if (key.startsWith(prefix)) this.known.delete(key)
    }
    this.#begun.add(prefix)
    for (const { key, valueBase64 = '' } of entries) this.known.set(key, valueBase64)
    expect(revision).toBeGreaterThanOrEqual(this.#done)
    this.#done = revision
  }

  #changes({ revision, puts, deletes }: KvEvent): void {
    if (revision <= this.#done) return
    this.#done = revision
    for (const { key, valueBase64, modRevision } of puts) {
      expect(modRevision).toBe(revision)
      this.known.set(key, valueBase64)
    }
    for (const key of deletes) this.known.delete(key)
  }
}

async function setUp({ watched, others }: { watched: readonly string[]; others: number }) {
  const harness = await setUpCatalog()
  const { catalog, clock } = harness
  const { kv } = catalog
  const watches = new SteppedWatches({
    catalog,
    clock,
    topicsOf: (hub) => [hub.kvTopic(catalog, new PrefixSet(watched))],
    queueMaxChanges: 4,
    queueMaxBytes: 2_000,
  })
  watches.crowd(others)
  /** The expected final state of a watcher. */
  const truth = () =>
    kv
      .list({ prefix: '', limit: 100 })
      .entries.filter((entry) => watched.some((prefix) => entry.key.startsWith(prefix)))
      .map((entry) => [entry.key, Buffer.from(entry.value).toString('base64')])
  return Object.assign(harness, { kv, watches, truth })
}

type Step =
  | { readonly kind: 'put'; readonly key: string; readonly length: number }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'several' | 'burst'; readonly keys: readonly string[] }
  | { readonly kind: 'take' | 'wait' }
  | { readonly kind: 'reconnect' }

const key = fc.constantFrom(...KEYS)
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ kind: fc.constant('put' as const), key, length: fc.constantFrom(1, 90, 900) }),
  fc.record({ kind: fc.constant('delete' as const), key }),
  fc.record({
    kind: fc.constantFrom('several' as const, 'burst' as const),
    keys: fc.uniqueArray(key, { minLength: 2 }),
  }),
  fc.constant({ kind: 'take' as const }),
  fc.constant({ kind: 'take' as const }),
  fc.constant({ kind: 'wait' as const }),
  fc.constant({ kind: 'reconnect' as const }),
)

const steps = fc.array(step, { minLength: 5, maxLength: 60 })
const setUps = fc.record({
  watched: fc.constantFrom(...PREFIXES),
  others: fc.constantFrom(...OTHERS),
})

test('a client that applies all events has the current keys, even if it is slow or reconnects', async () => {
  await fc.assert(
    fc.asyncProperty(setUps, steps, async (options, taken) => {
      await using t = await setUp(options)
      const client = new Client()
      let connection = t.watches.open(undefined)
      let read = 0
      // The client has received only complete events.
      const look = () => {
        const end = connection.wire.text.lastIndexOf('\n\n') + 2
        if (end > read) client.read(connection.wire.text.slice(read, end))
        read = Math.max(read, end)
      }
      for (const [at, one] of taken.entries()) {
        await write(t, one, (length) => Buffer.from(String(at).padEnd(length, 'x')))
        if (one.kind === 'take') connection.wire.take()
        await t.clock.advance(0)
        if (one.kind === 'wait') await t.clock.advance(3)
        if (one.kind === 'reconnect') {
          look()
          connection.exit()
          connection.wire.destroy()
          client.connected()
          connection = t.watches.open(client.id)
          read = 0
        }
      }
      await t.clock.advance(100)
      while (connection.wire.take()) await t.clock.advance(0)
      look()
      expect([...client.known].sort()).toEqual(t.truth())
    }),
    { numRuns: rounds(40, 200) },
  )
})

async function write(
  { kv, catalog }: Pick<Awaited<ReturnType<typeof setUp>>, 'kv' | 'catalog'>,
  step: Step,
  value: (length: number) => Buffer,
): Promise<void> {
  if (step.kind === 'put') await kv.put(step.key, value(step.length))
  if (step.kind === 'delete') await kv.delete(step.key).catch(() => {})
  if (step.kind === 'burst') await Promise.all(step.keys.map((name) => kv.put(name, value(5))))
  if (step.kind === 'several') {
    const then = step.keys.map((name) => ({ put: { key: name, value: value(5) } }))
    await catalog.txn({ compares: [], then, otherwise: [] })
  }
}
