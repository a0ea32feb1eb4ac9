/**
 * One run of a worker group: members, two nodes and an engine under random faults. No shard may have
 * two owners or begin before its last checkpoint, and after the faults each shard must get one.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { work, type OwnShard, type WorkShard } from '../../../client/src/work/work.ts'
import { evictOrHide } from '../../src/instances/liveness/lapse.ts'
import type { SimProcess } from '../../src/testing/simulation/sim-process.ts'
import type { RunResult } from '../totals.ts'
import { connect } from './client.ts'
import { Network } from './network.ts'
import { startNode, startStore, type GroupNode, type Store } from './node.ts'
import { Owners, type Work } from './owners.ts'

const GROUP = 'g'
const MEMBERS = ['a', 'b', 'c']
const FAULTS = 6
/** The longest time that work takes to end once it is lost. */
const STOP_MS = 800
/** The longest time that slow work takes to end in an orderly way. */
const SLOW_STOP_MS = 35_000
const SETTLED_WITHIN_S = 90

interface Member {
  readonly process: SimProcess
  readonly stop: AbortController
}

/** `fastestRate`: the rate of the fastest clock, if that of the slowest is 1. */
export async function runGroup(seed: number, fastestRate = 1.15): Promise<RunResult> {
  const world = new GroupWorld(new Network(seed, fastestRate))
  await world.run()
  world.end()
  const { violations, events, owners } = world
  const counts = { faults: FAULTS, 'shards begun': owners.begun }
  if (violations.length === 0) return { counts, exceptions: [] }
  const replay = `groups fails at seed ${seed}: npm run simulate -- --scenario groups --seed ${seed}`
  const story = [replay, ...events].join('\n')
  return {
    counts,
    exceptions: [],
    failure: { seed, line: `groups ${seed}: ${violations[0]}`, story },
  }
}

class GroupWorld {
  readonly owners = new Owners()
  readonly violations: string[] = []
  readonly events: string[] = []
  readonly #network: Network
  readonly #store: Store
  readonly #nodes: GroupNode[]
  readonly #members = new Map<string, Member>()
  readonly #ttlMs: number
  #faultsEndAtMs = 0
  #saves = 0
  /** The shards that are instances, and so may disappear. */
  #discovered: readonly string[] = []

  constructor(network: Network) {
    this.#network = network
    this.#ttlMs = network.pick([5_000, 5_000, 5_000, 15_000])
    this.#store = startStore(network)
    this.#nodes = ['n0', 'n1'].map((node) => startNode(node, network, this.#store))
  }

  async run(): Promise<void> {
    const network = this.#network
    const count = network.pick([2, 4, 6])
    const shards = Array.from({ length: count }, (_, at) => String(at))
    this.#discovered = network.pick([[], shards])
    for (const id of this.#discovered) this.#store.instances.register({ id })
    const spec = {
      source: this.#discovered.length > 0 ? { service: 'web' } : { count },
      debounceMs: network.pick([0, 1_000]),
      graceMs: network.pick([0, 0, 3_000]),
    }
    await network.pass(100)
    void this.#nodes[0]?.catalog.groups.put(GROUP, spec)
    await network.pass(100)
    network.isCalm = false
    for (const name of MEMBERS) this.#startMember(name)
    for (let fault = 0; fault < FAULTS; fault += 1) {
      await network.pass(network.between(0, 4_000))
      this.#injectFault()
    }
    network.isCalm = true
    await network.pass(this.#faultsEndAtMs - network.queue.nowMs)
    for (let second = 0; second < SETTLED_WITHIN_S; second += 1) {
      await network.pass(1_000)
      if (shards.every((shard) => this.owners.of(shard).some(({ own }) => own.isOwned))) return
    }
    this.#violate('no owner: a shard has no owner after the faults have ended')
  }

  end(): void {
    this.#store.end.abort()
  }

  #injectFault(): void {
    const network = this.#network
    const name = network.pick([...MEMBERS, ...MEMBERS, 'n0', 'n1', 'engine'])
    const member = this.#members.get(name)
    const nodeAt = ['n0', 'n1'].indexOf(name)
    const { process } = member ?? this.#nodes[nodeAt] ?? this.#store
    const lastsMs = network.between(0, 1.8 * this.#ttlMs)
    const later = (end: () => void) => network.queue.after(lastsMs, end)
    const isolate = (...sets: Set<SimProcess>[]) => {
      for (const set of sets) {
        set.add(process)
        later(() => set.delete(process))
      }
    }
    const faults: Record<string, () => void> = {
      mute: () => isolate(network.mute),
      deaf: () => isolate(network.deaf),
      cut: () => isolate(network.mute, network.deaf),
      pause: () => {
        this.owners.pause(process)
        process.stall()
        later(() => process.resume())
      },
      ...(name !== 'engine' && {
        crash: () => {
          process.kill()
          if (member) later(() => this.#startMember(name))
          else later(() => (this.#nodes[nodeAt] = startNode(name, network, this.#store)))
        },
      }),
      ...(this.#discovered.length > 0 && {
        absence: () => {
          const { instances } = this.#store
          const id = network.pick(this.#discovered)
          this.#note(`shard ${id} disappears, and ${name} is not affected`)
          // An earlier fault may have evicted it.
          instances.register({ id })
          const entry = instances.entry({ id })
          if (entry) evictOrHide(instances.plane.core, entry)
          later(() => instances.register({ id }))
        },
      }),
      ...(member && {
        revoke: () => this.#revoke(name),
        leave: () => {
          process.arrive(() => member.stop.abort())
          later(() => this.#startMember(name))
        },
      }),
    }
    const [kind, inject] = network.pick(Object.entries(faults))
    this.#note(`${kind} of ${name} for ${Math.round(lastsMs)} ms`)
    this.#faultsEndAtMs = Math.max(this.#faultsEndAtMs, network.queue.nowMs + lastsMs)
    inject()
  }

  /** Revokes the lease of a member, as an operator does. */
  #revoke(member: string): void {
    const { process, catalog } = this.#network.pick(this.#nodes)
    process.arrive(() => {
      const { members } = new Map(catalog.groups.from('')).get(GROUP) ?? {}
      const lease = members?.get(member)?.lease
      if (lease !== undefined) catalog.leases.revoke(lease).catch(() => {})
    })
  }

  /** Saves a number that is greater than all before. Only a lost shard may refuse it. */
  async #save({ member, shard, own }: Work): Promise<void> {
    this.#saves += 1
    const item = this.#saves
    try {
      await own.save(String(item))
      this.owners.saved(shard, item)
    } catch (error) {
      if (hasCode(error, 'not_holder') && !own.lost.aborted) {
        this.#violate(`refused: ${member} cannot save shard ${shard}`)
      }
    }
  }

  #startMember(member: string): void {
    const network = this.#network
    const [process, stop] = [network.spawn(), new AbortController()]
    this.#members.set(member, { process, stop })
    const { clock } = process
    const run = async ({ id: shard }: WorkShard, own: OwnShard) => {
      const begun = { member, shard, process, own }
      this.#note(`${member} begins ${shard} with token ${own.token}`)
      for (const violation of this.owners.begin(begun)) this.#violate(violation)
      void this.#save(begun)
      await clock.sleep(Infinity, own.signal)
      if (network.random() < 0.2) await clock.sleep(network.between(0, SLOW_STOP_MS), own.lost)
      await new Promise<void>((stopped) => clock.after(network.between(0, STOP_MS), stopped))
      this.owners.end(begun)
      this.#note(`${member} ends ${shard}`)
      await this.#save(begun)
    }
    const client = connect(process, network, this.#nodes)
    work(
      { client, clock, random: network.random, log: silentLog },
      {
        group: GROUP,
        member: { name: member, weight: network.pick([1, 2]) },
        ttlMs: this.#ttlMs,
        signal: stop.signal,
        run,
      },
    ).catch((error: unknown) => this.#violate(`gave up: ${member} ends with ${String(error)}`))
  }

  #violate(what: string): void {
    this.violations.push(what)
    this.#note(`VIOLATION ${what}`)
  }

  #note(what: string): void {
    this.events.push(`${(this.#network.queue.nowMs / 1_000).toFixed(3).padStart(8)} ${what}`)
  }
}
