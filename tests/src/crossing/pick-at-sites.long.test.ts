/**
 * `pick()` of the SDK at a node that is linked to another site.
 */

import { connect } from '../../../packages/client/src/index.ts'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import {
  linkSites,
  type Site,
} from '../../../packages/server/src/testing/instances/linked-sites.ts'

const BOTH = ['east', 'west'] as const
const [E1, W1] = ['198.51.100.11', '198.51.100.21']
const MARK = 'rollcall-no-fallback'
const DRAWS = 100

async function callerAt(site: Site, { tag, zone }: { tag?: string; zone?: string } = {}) {
  const { url } = await site.listen()
  const registry = connect({ server: url, ...(zone && { zone }) })
  const db = registry.service('db', tag === undefined ? {} : { tag: [tag] })
  const picked = async () => {
    const ids = new Set<string>()
    for (let draw = 0; draw < DRAWS; draw += 1) {
      ids.add(
        await db.pick().then(
          ({ instance }) => instance.id,
          (error: Error) => error.message,
        ),
      )
    }
    return [...ids].toSorted().join()
  }
  return {
    picked: () => site.withTurns(picked()),
    untilPicks: (part: string) =>
      site.withTurns(until(part, async () => (await picked()).includes(part) || undefined)),
    [Symbol.asyncDispose]: () => site.withTurns(registry.close()),
  }
}

test.for([
  ['own-first', []],
  ['own-first', [MARK]],
  ['all', [MARK]],
] as const)(
  'with --sites %s and the tags %j, nobody gets the other primary during an election',
  async ([sites, tags]) => {
    await using t = await linkSites(BOTH, { sites })
    t.east.put(E1, { tags: ['replica', ...tags] })
    t.west.put(W1, { tags: ['primary'] })
    await using caller = await callerAt(t.east, { tag: 'primary' })

    expect(await caller.picked()).toContain('is up at this site')
    expect(t.east.dns.look('primary.db.service.rollcall')).not.toContain(W1)

    t.east.put(E1, { tags: ['primary', ...tags] })
    await caller.untilPicks(E1)
    expect(await caller.picked()).toBe(E1)
  },
)

test('follows a fall-back and its end, although no instance of its filter has changed', async () => {
  await using t = await linkSites(BOTH, { sites: 'own-first' })
  t.east.put(E1, { tags: ['replica'] })
  t.west.put(W1, { tags: ['primary'] })
  await using caller = await callerAt(t.east, { tag: 'primary' })
  expect(await caller.picked()).toContain('is up at this site')

  t.east.put(E1, { tags: ['replica'], status: 'down' })
  await caller.untilPicks(W1)

  t.east.put(E1, { tags: ['replica'] })
  await caller.untilPicks('is up at this site')
})

test('with --sites all and no mark, a caller without an instance at its site gets another', async () => {
  await using t = await linkSites(BOTH)
  t.east.put(E1, { tags: ['replica'] })
  t.west.put(W1, { tags: ['primary'] })
  await using caller = await callerAt(t.east, { tag: 'primary' })

  expect(await caller.picked()).toBe(W1)
})

test('a pod that declares its availability zone belongs to its site', async () => {
  await using t = await linkSites(BOTH)
  t.east.put(E1, {}, { zone: 'east-1a' })
  t.west.put(W1)
  await using caller = await callerAt(t.east, { zone: 'east' })
  expect(await caller.picked()).toBe(E1)
})
