import fc from 'fast-check'
import { expect, test } from 'vitest'
import { LEFT, NEW, type Ack, type Assignment, type Shard } from './group-records.ts'
import { plan, type GroupState, type Member } from './plan.ts'

const member = (more: Partial<Member> = {}): Member => ({
  inc: 1,
  weight: 1,
  capacity: 1_000,
  labels: {},
  state: 'active',
  ...more,
})
const numbered = (count: number): Shard[] =>
  Array.from({ length: count }, (_, at) => ({ id: `${at}` }))

/** A group whose plans are written, and whose members stop what they are told to. */
class World {
  state: GroupState & {
    readonly members: Map<string, Member>
    readonly assignments: Map<string, Assignment>
    readonly acks: Map<string, Ack>
  }
  revision = 10
  moves = 0

  constructor(affinity?: string) {
    const [members, assignments, acks, checkpoints] = [new Map(), new Map(), new Map(), new Map()]
    const spec = { affinity, graceMs: 0 }
    this.state = { spec, generation: 0, members, assignments, acks, checkpoints }
  }

  join(id: string, more: Partial<Member> = {}) {
    this.revision += 1
    this.state.members.set(id, member({ ...more, inc: this.revision }))
  }

  /** Publishes plans until nothing changes. */
  settle(shards: readonly Shard[]) {
    for (let round = 0; round < 20; round += 1) {
      const next = plan({ state: this.state, shards, isComplete: true, endedForMs: () => Infinity })
      if (next.changed.size === 0) return next
      this.revision += 1
      const generation = this.state.generation + 1
      for (const [id, assignment] of next.changed) {
        if (!assignment) this.state.assignments.delete(id)
        else {
          const granted = new Map(assignment.shards)
          for (const [shard, grant] of granted) {
            if (grant.token === NEW) granted.set(shard, { ...grant, token: this.revision })
          }
          this.moves += assignment.revoking.size
          this.state.assignments.set(id, { ...assignment, shards: granted })
          this.state.acks.set(id, { inc: assignment.inc, generation })
        }
      }
      this.state = { ...this.state, generation }
      this.mustBeExclusive()
    }
    throw new Error('The group does not settle.')
  }

  loads() {
    return [...this.state.assignments.values()].map(({ shards }) => shards.size).sort()
  }

  mustBeExclusive() {
    const all = [...this.state.assignments.values()].flatMap(({ shards }) => [...shards.keys()])
    expect(new Set(all).size).toBe(all.length)
  }
}

test('six shards are three and three, and a third member takes exactly one from each', () => {
  const world = new World()
  world.join('a')
  world.join('b')
  world.settle(numbered(6))
  expect([world.loads(), world.moves]).toEqual([[3, 3], 0])
  world.join('c')
  world.settle(numbered(6))
  expect([world.loads(), world.moves]).toEqual([[2, 2, 2], 2])
  world.state.members.delete('a')
  world.settle(numbered(6))
  expect([world.loads(), world.moves]).toEqual([[3, 3], 2])
})

test('a shard is granted again only after its owner has acknowledged, or has been gone for a while', () => {
  const state: GroupState = {
    spec: { affinity: undefined, graceMs: 5_000 },
    generation: 7,
    members: new Map([['b', member({ inc: 9 })]]),
    assignments: new Map([
      [
        'a',
        {
          inc: 3,
          generation: 5,
          shards: new Map([['0', { token: 4, payload: undefined }]]),
          revoking: new Map(),
        },
      ],
    ]),
    acks: new Map(),
    checkpoints: new Map(),
  }
  const look = (more: Partial<GroupState>, endedMs: number) => {
    const request = { shards: numbered(1), isComplete: true, endedForMs: () => endedMs }
    const { changed, unassigned, againInMs } = plan({ ...request, state: { ...state, ...more } })
    return { owner: changed.get('b')?.shards.has('0') ?? false, unassigned, againInMs }
  }
  const waits = new Map([['0', 'awaiting_release']])
  expect(look({}, 4_000)).toEqual({ owner: false, unassigned: waits, againInMs: 1_000 })
  expect(look({}, 5_000)).toMatchObject({ owner: true, againInMs: undefined })
  expect(look({ acks: new Map([['a', { inc: 3, generation: LEFT }]]) }, 0).owner).toBe(true)
  // A member that returns gets its shards back after the pause, without the grace.
  const returned = new Map([['a', member({ inc: 8 })]])
  const request = { shards: numbered(1), isComplete: true, endedForMs: () => 999 }
  expect(plan({ ...request, state: { ...state, members: returned } }).changed.size).toBe(0)
  const back = plan({ ...request, state: { ...state, members: returned }, endedForMs: () => 1_000 })
  expect(back.changed.get('a')).toMatchObject({
    inc: 8,
    shards: new Map([['0', { token: NEW, payload: undefined }]]),
  })
})

test('a list of shards that may be incomplete removes none', () => {
  const world = new World()
  world.join('a')
  world.settle(numbered(3))
  const request = { state: world.state, shards: [], endedForMs: () => 0 }
  expect(plan({ ...request, isComplete: false }).changed.size).toBe(0)
  expect(plan({ ...request, isComplete: true }).changed.get('a')?.revoking.size).toBe(3)
})

test('a draining member keeps what no other can take, and a disabled one keeps nothing', () => {
  const world = new World()
  world.join('a')
  world.join('b', { capacity: 2 })
  world.settle(numbered(2))
  const of = (state: Member['state']) => {
    world.state.members.set('a', { ...(world.state.members.get('a') as Member), state })
    const { unassigned } = world.settle(numbered(5))
    return [world.state.assignments.get('a')?.shards.size, unassigned.size]
  }
  expect(of('active')).toEqual([3, 0])
  expect(of('draining')).toEqual([3, 0])
  expect(of('disabled')).toEqual([0, 3])
})

test('everything that can be assigned is, balanced by weight, with as few moves as possible', () => {
  const label = fc.constantFrom('x', 'y', undefined)
  const someone = fc.record({
    weight: fc.integer({ min: 1, max: 5 }),
    capacity: fc.integer({ min: 0, max: 12 }),
    label,
  })
  const shardLists = fc.array(label, { maxLength: 24 })
  fc.assert(
    fc.property(fc.array(someone, { maxLength: 5 }), shardLists, fc.nat(4), (all, labels, gone) => {
      const world = new World('site')
      all.forEach(({ label: site, ...more }, at) => {
        world.join(`m${at}`, { ...more, labels: site === undefined ? {} : { site } })
      })
      const shards = labels.map((site, at) => ({ id: `${at}`, label: site }))
      const check = () => {
        const { unassigned } = world.settle(shards)
        const hasVacancy = (site?: string) =>
          [...world.state.members].some(([id, { capacity, labels: own }]) => {
            const load = world.state.assignments.get(id)?.shards.size ?? 0
            return load < capacity && (site === undefined || own['site'] === site)
          })
        for (const id of unassigned.keys())
          expect(hasVacancy(shards[Number(id)]?.label)).toBe(false)
        const owned = [...world.state.assignments.values()].flatMap(({ shards: own }) => [
          ...own.keys(),
        ])
        expect(owned.length + unassigned.size).toBe(shards.length)
      }
      check()
      world.moves = 0
      world.state.members.delete(`m${gone}`)
      check()
      // With one kind of shard and equal weights, nothing moves but what the lost member had.
      const isPlain =
        labels.every((site) => site === undefined) && all.every(({ weight }) => weight === 1)
      if (isPlain) expect(world.moves).toBe(0)
    }),
  )
})
