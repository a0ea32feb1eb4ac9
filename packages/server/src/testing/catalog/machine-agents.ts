/**
 * A running bridge with the leaves `a` and `b`, for the tests of the addresses and names of agents.
 *
 * @module
 */

import { FAMILY, keyOfPrimary, rowKey } from '../../catalog/key-schema.ts'
import { POOL_ID } from '../../catalog/namespaces/namespace-record.ts'
import { encodeResource, type Properties } from '../../catalog/resources/resource-record.ts'
import { inventoryNotes } from '../../node/checks/inventory.ts'
import { setUp } from '../../bridges/machines/presence/testing/set-up.ts'

interface AgentOptions {
  readonly env?: string
  readonly metadata?: Properties
}

export async function setUpAgents(...options: Parameters<typeof setUp>) {
  const s = await setUp(...options)
  const { catalog, clock, engine, plane } = s
  for (const name of ['a', 'b']) await catalog.namespaces.create('', { name, kind: 'leaf' })
  const { presence, running } = s.follow()
  const report = (id: string, addresses: string, more: AgentOptions = {}): void => {
    const metadata = { addresses, ...more.metadata }
    plane.register({
      ref: { env: more.env ?? 'default', service: 'infra.machine', id },
      facts: { addresses: [], hostname: id, tags: ['agent'], metadata, ttlMs: 90_000 },
    })
  }
  return {
    ...s,
    running,
    report,
    /** Reports, and waits for a review of all machines. */
    async runs(id: string, addresses: string, more?: AgentOptions): Promise<void> {
      report(id, addresses, more)
      await clock.advance(7_000)
    },
    /** Writes a row into the pool as 0.7.0 does, which stores no origin. */
    async addAsEarlierRelease(properties: Properties): Promise<void> {
      const { hostname = '' } = properties
      const key = rowKey(FAMILY.resource, POOL_ID, { type: 'machine', key: keyOfPrimary(hostname) })
      const value = encodeResource({ id: hostname, properties })
      const { revision } = await engine.commit({
        compares: [],
        then: [{ kind: 'put', key, value }],
      })
      await catalog.readable({ minRevision: revision })
    },
    async agentKeys(): Promise<string[]> {
      await using snapshot = await engine.snapshot()
      const keys: string[] = []
      for await (const page of snapshot.pages()) keys.push(...page.map(({ key }) => key))
      return keys.filter((key) => key.startsWith(`${FAMILY.agent}/`))
    },
    ips: (hostname: string) => s.rows(hostname).map(({ ip }) => ip),
    idOf: (hostname: string): string => catalog.machines.find(hostname)[0]?.id ?? '',
    origins: (hostname: string): boolean[] =>
      catalog.machines.find(hostname).map((row) => catalog.machines.isFromAgent(row)),
    /** Returns `NAMESPACE HOSTNAME` for every row. */
    inventory: (): string[] =>
      Array.from(catalog.machines.all(), (row) => `${row.ns} ${row.properties['hostname']}`).sort(),
    notes: (): Promise<readonly string[]> => inventoryNotes({ catalog, presence, clock }),
  }
}
