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
import { BALANCERS, balancersWithDefault, portOf, REGISTRARS, viewOf } from './weight-ways.ts'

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
const WITHOUT_BILIBILI = ALL.filter((name) => !name.endsWith('bilibili'))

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
    service,
    read,
    async [Symbol.asyncDispose](): Promise<void> {
      for (const { id, zone } of (await viewOf(node, service)).instances)
        await root(`DELETE /registry/v1/services/${service}/instances/${id}?zone=${zone}`)
    },
    async apply(change: WeightChange): Promise<void> {
      const { id, zone } = (await read()).first
      const line = `PATCH /registry/v1/services/${service}/instances/${id}?zone=${zone}`
      for (const body of weightPatchesOf(change))
        expect((await root(line, { body })).status).toBe(200)
    },
    /** Returns the share of the first instance for each balancer. */
    async shares(
      balancers: readonly Balancer[] = WITHOUT_BILIBILI,
    ): Promise<Map<Balancer, number>> {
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

test("where no application sets the key, the shares do not depend on a client's default for it", async () => {
  const step = fc.record({
    at: fc.nat(),
    // Without a patch, the instance is removed.
    body: fc.constantFrom(
      undefined,
      { resetWeight: true },
      { exactWeight: 0.5 },
      ...[0, 1, 2].map((weight) => ({ weight })),
    ),
  })
  const property = fc.asyncProperty(
    membersWith(undefined),
    fc.array(step, { minLength: 1, maxLength: 4 }),
    fc.integer({ min: 2, max: 1_000 }),
    async (members, steps, fallback) => {
      await using it = await setUp(members)
      await expectKeyOnAllOrNone(it.service, fallback)
      for (const { at, body } of steps) {
        const { instances } = await viewOf(node, it.service)
        if (instances.length === 1) break
        const { id, zone } = instances[at % instances.length] ?? expect.unreachable()
        const path = `/registry/v1/services/${it.service}/instances/${id}?zone=${zone}`
        const { status } = await (body ? root(`PATCH ${path}`, { body }) : root(`DELETE ${path}`))
        expect(status).toBeLessThan(300)
        await expectKeyOnAllOrNone(it.service, fallback)
      }
    },
  )
  await fc.assert(property, { seed: testSeed(), numRuns: 60, endOnFailure: true })
})

/** Balancers must read the weight of each instance, or their default for all if none has a weight. */
async function expectKeyOnAllOrNone(service: string, fallback: number): Promise<void> {
  const { instances } = await viewOf(node, service)
  const hasWeights = instances.some(
    ({ weight, clientValues }) => weight !== 1 || clientValues?.weight !== undefined,
  )
  const expected = instances.map(({ addresses, weight }) => ({
    port: portOf(addresses),
    weight: hasWeights ? weight : fallback,
  }))
  for (const read of balancersWithDefault(fallback))
    expect(new Set(await read(node, service))).toEqual(new Set(expected))
}

test('a Consul canary with the weight 1 beside two with 10 gets one call in 21', async () => {
  await using it = await setUp([1, 10, 10].map((weight) => ({ way: 'Consul agent', weight })))
  expectAll(await it.shares(), 1 / 21)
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
    async (members, steps, hasBilibili) => {
      await using it = await setUp(members)
      const balancers = hasBilibili ? ALL : WITHOUT_BILIBILI
      const consumers = [{ protocol: 'consul' }, ...(hasBilibili ? [{ protocol: 'bilibili' }] : [])]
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
        const raisedByFactor = raised.filter(
          (name) => 'factor' in next && !name.startsWith('Kratos'),
        )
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
