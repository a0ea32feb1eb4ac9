/**
 * Both planes on one fake clock, for the tests of the presence of machines.
 *
 * @module
 */

import { silentLog, start } from '@rollcall/runtime'
import { onTestFinished } from 'vitest'
import { setUpCatalog, type CatalogSetUp } from '../../../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../../../testing/index.ts'
import { MachinePresence, type MachinePresenceSettings } from '../presence.ts'

export const MINUTE_MS = 60_000
const SETTINGS: MachinePresenceSettings = {
  presence: true,
  register: true,
  deadAfterMs: 10 * MINUTE_MS,
  removeAfterMs: undefined,
  graceMs: 30 * MINUTE_MS,
}
export const FACTS = {
  addresses: [],
  tags: ['agent'],
  metadata: { addresses: '10.0.0.1,10.0.0.2' },
}

/** Disposes of the parts in reverse order. */
export function disposeAfterTest(...parts: readonly AsyncDisposable[]): void {
  for (const part of parts)
    onTestFinished(async () => {
      await part[Symbol.asyncDispose]()
    })
}

/** An instance plane and a catalog with one clock, connected by the bridge. */
export async function setUp(
  settings: Partial<MachinePresenceSettings> = {},
  node: CatalogSetUp = {},
) {
  const { plane, clock } = setUpPlane()
  const { catalog, engine, another, ...rest } = await setUpCatalog({ ...node, clock })
  disposeAfterTest(rest, start(plane))
  const hearing = { is: true }
  const logged: { readonly message: string }[] = []
  const note = (fields: object, message: string): void => void logged.push({ ...fields, message })
  const follow = (of = catalog, instances = plane) => {
    const presence = new MachinePresence({
      instances,
      catalog: of,
      isHearing: () => hearing.is,
      settings: { ...SETTINGS, ...settings },
      clock,
      log: { ...silentLog, info: note, warn: note },
    })
    const running = start(presence)
    disposeAfterTest(running)
    return { presence, running }
  }
  const ref = (id: string) => ({ env: 'default', service: 'infra.machine', id })
  const beat = (...ids: readonly string[]) => {
    for (const id of ids) {
      plane.register({ ref: ref(id), facts: { ...FACTS, hostname: id, ttlMs: 90_000 } })
    }
  }
  return {
    plane,
    clock,
    catalog,
    engine,
    another,
    hearing,
    logged,
    follow,
    beat,
    cancel: (id: string) => {
      plane.cancel(ref(id))
    },
    /** Advances the time while these machines renew every 30 s. */
    async pass(ms: number, ...ids: readonly string[]) {
      for (let left = ms; left > 0; left -= 30_000) {
        beat(...ids)
        await clock.advance(Math.min(left, 30_000))
      }
    },
    rows: (hostname: string) => catalog.machines.find(hostname).map(({ properties }) => properties),
    statuses: (hostname: string) =>
      catalog.machines.find(hostname).map(({ properties }) => properties['status']),
    add: (ns: string, properties: Readonly<Record<string, string>>) =>
      catalog.resources.add({ type: 'machine', ns }, { properties }),
    revision: () => catalog.status().revision,
    /** Counts the machines by status. */
    tally(hostnames: readonly string[]): Record<string, number> {
      const tally: Record<string, number> = {}
      for (const hostname of hostnames) {
        const [{ properties } = { properties: {} as Record<string, string> }] =
          catalog.machines.find(hostname)
        const status = properties['status'] ?? 'gone'
        tally[status] = (tally[status] ?? 0) + 1
      }
      return tally
    },
  }
}

function named(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `m${String(at).padStart(3, '0')}`)
}

export const fleet = named(40)

export async function setUpFleet() {
  const s = await setUp()
  for (const hostname of fleet) await s.add('pool', { hostname, status: 'online' })
  return s
}
