/**
 * The promises of `docs/reference/weights.md`, as properties over services whose instances have
 * registered in any mix of ways, and over all kinds of balancers.
 *
 * @module
 */

import {
  multipliedWeight,
  scaleWarningOf,
  weightPatchesOf,
  type WeightChange,
} from '@rollcall/protocol'
import { testSeed } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { afterAll, expect, test } from 'vitest'
import { startNode } from './node.ts'
import { BALANCERS, portOf, REGISTRARS, viewOf } from './weight-ways.ts'

type Balancer = keyof typeof BALANCERS

interface Member {
  readonly way: keyof typeof REGISTRARS
  readonly weight: number
  readonly key?: string | undefined
}

/** The port of the instance whose weight changes. */
const PORT = 8_000
/** DNS rounds its weights to 16 bits. */
const TOLERANCE = 0.002
const WAYS = Object.keys(REGISTRARS) as Member['way'][]
const ALL = Object.keys(BALANCERS) as Balancer[]
const WITHOUT_KRATOS = ALL.filter((name) => name !== 'Kratos')

const node = await startNode({ anonymous: [{ area: 'services', prefix: '', may: 'read' }] })
afterAll(() => node[Symbol.asyncDispose]())
const root = node.client('root')
let services = 0

async function setUp(members: readonly Member[]) {
  services += 1
  const service = `s${services}`
  for (const [at, { way, weight, key }] of members.entries()) {
    const metadata = key === undefined ? {} : { weight: key }
    const { status, text } = await REGISTRARS[way](root, {
      service,
      port: PORT + at,
      weight,
      metadata,
    })
    if (status >= 300) throw new Error(`${way}: ${text}`)
  }
  const read = async () => {
    const { instances } = await viewOf(node, service)
    expect(instances).toHaveLength(members.length)
    const first = instances.find(({ addresses }) => portOf(addresses) === PORT)
    return { instances, first: first ?? expect.unreachable() }
  }
  return {
    read,
    async [Symbol.asyncDispose](): Promise<void> {
      for (const { id, zone } of (await read()).instances)
        await root(`DELETE /registry/v1/services/${service}/instances/${id}?zone=${zone}`)
    },
    async apply(change: WeightChange): Promise<void> {
      const { id, zone } = (await read()).first
      const line = `PATCH /registry/v1/services/${service}/instances/${id}?zone=${zone}`
      for (const body of weightPatchesOf(change))
        expect((await root(line, { body })).status).toBe(200)
    },
    /** Returns the share of the first instance for each balancer. */
    async shares(balancers: readonly Balancer[] = WITHOUT_KRATOS): Promise<Map<Balancer, number>> {
      const shares = new Map<Balancer, number>()
      for (const name of balancers) {
        const seen = await BALANCERS[name](node, service)
        const total = seen.reduce((sum, { weight }) => sum + weight, 0)
        shares.set(name, (seen.find(({ port }) => port === PORT)?.weight ?? 0) / total)
      }
      return shares
    },
  }
}

function expectAll(shares: ReadonlyMap<Balancer, number>, expected: number): void {
  expect([...shares].filter(([, share]) => !(Math.abs(share - expected) <= TOLERANCE))).toEqual([])
}

/** Returns the balancers for which the share has risen. */
function risen(
  before: ReadonlyMap<Balancer, number>,
  after: ReadonlyMap<Balancer, number>,
): Balancer[] {
  return ALL.filter((name) => (after.get(name) ?? 0) > (before.get(name) ?? 0) + TOLERANCE)
}

const wholeWeights = fc.constantFrom(1, 2, 5, 10, 50, 100)

function membersWith(...keys: (string | undefined)[]): fc.Arbitrary<Member[]> {
  const member = fc.record({
    way: fc.constantFrom(...WAYS),
    weight: wholeWeights,
    key: fc.constantFrom(...keys),
  })
  return fc.array(member, { minLength: 2, maxLength: 3 })
}

test('without a key of their own, instances get the same share from all balancers', async () => {
  const property = fc.asyncProperty(
    membersWith(undefined),
    wholeWeights,
    async (members, weight) => {
      await using it = await setUp(members)
      const { first, instances } = await it.read()
      const total = instances.reduce((sum, one) => sum + one.weight, 0)
      expectAll(await it.shares(), first.weight / total)
      await it.apply({ weight })
      expectAll(await it.shares(), weight / (total - first.weight + weight))
    },
  )
  await fc.assert(property, { seed: testSeed(), numRuns: 40, endOnFailure: true })
})

test('no change raises the share for one balancer and lowers it for another without a warning', async () => {
  const step = fc.oneof(
    fc.record({ weight: fc.oneof(wholeWeights, fc.constantFrom(0, 0.5, 2.5)) }),
    fc.record({ factor: fc.constantFrom(0.2, 0.5) }),
  )
  const anyMembers = membersWith(undefined, undefined, '1', '10', '100', '0.5')
  const property = fc.asyncProperty(
    anyMembers,
    fc.array(step, { minLength: 1, maxLength: 3 }),
    fc.boolean(),
    async (members, steps, hasKratos) => {
      await using it = await setUp(members)
      const balancers = hasKratos ? ALL : WITHOUT_KRATOS
      const consumers = hasKratos ? [{ protocol: 'bilibili' }] : []
      for (const next of steps) {
        const { first, instances } = await it.read()
        const change = 'factor' in next ? multipliedWeight(first, next.factor) : next
        const warning = scaleWarningOf(first, change, { instances, consumers })
        const before = await it.shares(balancers)
        await it.apply(change)
        const after = await it.shares(balancers)
        const [raised, lowered] = [risen(before, after), risen(after, before)]

        const unannounced = lowered.length > 0 && warning?.isOpposed !== true ? raised : []
        expect(unannounced).toEqual([])
        const raisedByFactor = raised.filter((name) => 'factor' in next && name !== 'Kratos')
        expect(raisedByFactor).toEqual([])
      }
    },
  )
  await fc.assert(property, { seed: testSeed(), numRuns: 80, endOnFailure: true })
})

test('one of three Consul instances gets a fifth after a change from 10 to 5', async () => {
  const member = { way: 'Consul agent', weight: 10 } as const
  await using it = await setUp([member, member, member])
  await it.apply({ weight: 5 })
  expectAll(await it.shares(), 0.2)
})

test.for(WAYS.filter((way) => way !== 'article'))(
  'a factor applies to both scales: %s',
  async (way) => {
    const member = { way, weight: 10, key: '100' }
    await using it = await setUp([member, member, member])
    await it.apply(multipliedWeight((await it.read()).first, 2))
    expectAll(await it.shares(ALL), 0.5)
  },
)
