/**
 * Nodes that are stopped, killed, renamed and started in any order, and keep their disks. Between
 * these steps, requests go to any node that is ready. Every node whose lists are not marked must show
 * the last acknowledged request for each instance.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol/errors'
import { effectiveStatus, type InstancePlane } from '../../../src/instances/index.ts'
import { CALM } from '../../../src/testing/simulation/links.ts'
import { BULK } from '../checks/final.ts'
import type { ClusterWorld } from '../world/world.ts'
import { between, FIVE, type Scenario } from './scenario.ts'

const SERVICE = { env: 'default', service: BULK }
const IDS = ['a', 'b', 'c', 'd']
const DAY_MS = 86_400_000
/** The steps end so early that no list is complete only because 90 s have passed. */
const STEPS = { fromS: 4, toS: 60 }
const END_S = 75
/** The time that a request has to reach the disk, and the other nodes. */
const JOURNALED_S = 0.2
const SPREAD_MS = 2_000

interface Expected {
  /** Undefined while it is not registered. */
  version: string | undefined
  status: 'up' | 'out_of_service'
  changedAtMs: number
}

class Turns {
  readonly #world: ClusterWorld
  /** The current name of each machine. */
  readonly #names: string[]
  readonly #expected = new Map<string, Expected>(
    IDS.map((id) => [id, { version: undefined, status: 'up', changedAtMs: 0 }]),
  )

  constructor(world: ClusterWorld) {
    this.#world = world
    this.#names = [...world.nodes.keys()]
  }

  /** Starts a node that is down. Otherwise ends it, more often while many run. */
  step(): void {
    const world = this.#world
    const at = world.pick(this.#names.length)
    const name = this.#names[at] ?? ''
    const running = this.#names.filter((each) => world.isUp(each))
    if (world.isUp(name)) this.#end(name)
    else if (running.length > 0 && world.chance(0.6)) this.#end(running[0] ?? '')
    else this.#start(at)
  }

  startAll(): void {
    for (const [at, name] of this.#names.entries()) if (!this.#world.isUp(name)) this.#start(at)
  }

  request(): void {
    const world = this.#world
    const serving = this.#names.filter((name) => world.isServing(name))
    const process = world.nodes.get(serving[world.pick(serving.length)] ?? '')?.process
    const id = IDS[world.pick(IDS.length)] ?? ''
    const expected = this.#expected.get(id)
    if (!process || !expected) return
    try {
      const change = this.#send(process.plane, id)
      Object.assign(expected, change, { changedAtMs: world.nowMs })
      const what = `${process.plane.place.node} accepts for ${id}: ${JSON.stringify(change)}`
      world.history.faults.push({ atMs: world.nowMs, what })
    } catch (error) {
      if (!hasCode(error, 'instance_not_found')) throw error
    }
  }

  /** `isFinal`: all nodes have met, so a mark excuses nothing. */
  check(isFinal: boolean): void {
    const { nodes, history, nowMs } = this.#world
    for (const name of this.#names) {
      const plane = nodes.get(name)?.process?.plane
      if (!plane || !this.#world.isServing(name) || (!isFinal && plane.gap)) continue
      const shown = [...plane.snapshot(SERVICE).instances]
      for (const [id, { version, status, changedAtMs }] of this.#expected) {
        const record = shown.find((instance) => instance.id === id)?.record
        const is = record && `${record.content.version} ${effectiveStatus(record)}`
        const must = version && `${version} ${status}`
        const isSpreading = nowMs - changedAtMs < SPREAD_MS
        if (is === must || isSpreading) continue
        history.findings.push({ atMs: nowMs, what: `${name} shows ${id} as ${is}, not as ${must}` })
      }
    }
  }

  #send(plane: InstancePlane, id: string): Partial<Expected> {
    const ref = { ...SERVICE, id }
    const dice = this.#world.random()
    const isFirst = this.#world.chance(0.5)
    if (dice < 0.45) {
      const version = isFirst ? 'v1' : 'v2'
      plane.register({ ref, facts: { addresses: ['http://10.0.0.1:80'], version, ttlMs: DAY_MS } })
      return { version }
    }
    if (dice < 0.7) {
      plane.cancel(ref)
      return { version: undefined }
    }
    plane.set(ref, { statusOverride: isFirst ? 'out_of_service' : null })
    return { status: isFirst ? 'out_of_service' : 'up' }
  }

  #end(name: string): void {
    if (this.#world.chance(0.5)) this.#world.crash(name)
    else this.#world.leave(name)
  }

  #start(at: number): void {
    const world = this.#world
    let name = this.#names[at] ?? ''
    if (world.chance(0.25)) {
      const next = `${name.charAt(0)}${world.nodes.size}`
      world.rename(name, next)
      name = next
    }
    this.#names[at] = name
    const others = this.#names.filter((other) => other !== name)
    const seeds = others.map((other) => world.nodes.get(other)?.options.address ?? '')
    world.start(name, true, seeds)
  }
}

function turnsAmong(count: number): Scenario {
  return {
    name: `turns${count}`,
    nodes: FIVE.slice(0, count),
    endS: END_S,
    weather: CALM,
    plan(world) {
      const turns = new Turns(world)
      world.startAll()
      for (let atS = STEPS.fromS; atS < STEPS.toS; atS += between(world, JOURNALED_S, 0.8)) {
        // No two events are closer than the time that the journal may take.
        const isStep = atS > STEPS.fromS + 3 && world.chance(0.05 * count)
        world.at(atS, () => (isStep ? turns.step() : turns.request()))
      }
      for (let atS = STEPS.fromS; atS < END_S; atS += 0.5) world.at(atS, () => turns.check(false))
      world.at(STEPS.toS + 2, () => turns.startAll())
      world.at(END_S - 1, () => turns.check(true))
    },
  }
}

export const TURN_SCENARIOS: readonly Scenario[] = [2, 3, 5].map(turnsAmong)
