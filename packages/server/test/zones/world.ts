/**
 * One run of several zones. Each zone is a simulated cluster with its own clients and checks. The
 * clients of all zones use the same ids, and name no zone.
 *
 * The first zone has no faults inside, so `Probe` knows what the others must see of it. The others
 * have all faults of `chaos`, and links between zones break in one or both directions.
 *
 * @module
 */

import { COMPLETE_AFTER_MS } from '../../src/instances/constants.ts'
import { effectiveStatus, type ShownInstance } from '../../src/instances/index.ts'
import { between, crowd, type Scenario } from '../cluster/scenarios/scenario.ts'
import { bounce, chaos } from '../cluster/scenarios/scenarios-chaos.ts'
import { carrierFor, judge, resultOf } from '../cluster/scenarios/scenarios.ts'
import { addressOf, type NodeProcess } from '../cluster/world/node.ts'
import { ClusterWorld, finishAll } from '../cluster/world/world.ts'
import { add, type Counts, type RunResult } from '../totals.ts'
import { Probe, PROBED } from './probe.ts'

/** The numbers of nodes in each zone. */
const LAYOUTS = [
  [2, 2],
  [1, 3],
  [2, 1, 2],
]
const TEN_ZONES = [2, 3, 1, 1, 1, 1, 1, 1, 1, 2]
export const TEN_ZONES_EVERY = 100
const FAULTS = { fromS: 14, toS: 50 }
/** `chaos` heals all links at 52 s, and its last stall ends at 62 s. */
const AGREED_S = 70
const END_S = 100

export async function runZones(seed: number): Promise<RunResult> {
  const sizes = seed % TEN_ZONES_EVERY === 0 ? TEN_ZONES : (LAYOUTS[seed % LAYOUTS.length] ?? [])
  const names = sizes.map((size, zone) => ['A', 'B', 'C'].slice(0, size).map((node) => node + zone))
  const zones: { world: ClusterWorld; scenario: Scenario }[] = []
  for (const [at, nodes] of names.entries()) {
    const world = new ClusterWorld({
      seed: 16 * seed + at,
      nodes,
      zone: `z${at}`,
      beside: zones[0]?.world,
      // One node of each other zone, from which the others are learned.
      otherSeeds: names
        .filter((others) => others !== nodes)
        .map(([first = '']) => addressOf(first)),
      carry: carrierFor(seed),
    })
    const scenario =
      at === 0 ? calm(nodes) : chaos('zones', nodes, { faults: nodes.length + 1, skew: true })
    scenario.plan(world)
    zones.push({ world, scenario })
  }
  const worlds = zones.map(({ world }) => world)
  const [first, ...others] = worlds as [ClusterWorld, ...ClusterWorld[]]
  const probe = new Probe(first, others, FAULTS.toS)
  for (const world of others) planFaults(world, worlds)
  const differences: string[] = []
  first.at(AGREED_S, () => differences.push(...compare(worlds, PROBED)))
  await finishAll(worlds, END_S * 1_000)

  const results = zones.map(({ world, scenario }) => resultOf(judge(scenario, seed, world.history)))
  const counts: Counts = { 'changes seen in other zones': probe.seen }
  for (const result of results)
    for (const [name, count] of Object.entries(result.counts)) add(counts, name, count)
  // In a zone of one or two nodes, a lost disk often takes the only copy of a write. That is no rare event.
  const exceptions = results.flatMap((result, at) => (sizes[at] === 3 ? result.exceptions : []))
  counts['exceptions in small zones'] =
    results.flatMap((result) => result.exceptions).length - exceptions.length
  differences.push(...(await compareAtEnd(worlds)))
  for (const world of worlds) world.close()
  const [line] = differences.map((what) => `zones ${seed}: ${what}`)
  const faults = others
    .flatMap(({ history }) => history.faults)
    .map(({ atMs, what }) => `${Math.round(atMs)} ${what}`)
  const failure =
    line === undefined
      ? results.find((result) => result.failure)?.failure
      : { seed, line, story: [line, ...faults].join('\n') }
  return {
    counts,
    exceptions,
    ...(failure && { failure }),
  }
}

function calm(nodes: readonly string[]): Scenario {
  const plan = (world: ClusterWorld) => {
    crowd(world, { count: 3, balanced: 0.5 })
    world.startAll()
  }
  return { name: 'zones', nodes, endS: END_S, plan }
}

/** Cuts a zone, or some of its nodes, from others, and kills its relay for the first zone. */
function planFaults(world: ClusterWorld, worlds: readonly ClusterWorld[]): void {
  const sometime = (act: () => void) => world.at(between(world, FAULTS.fromS, FAULTS.toS), act)
  const some = ({ nodes }: ClusterWorld) => [...nodes.keys()].filter(() => world.chance(0.75))
  const others = worlds.filter((other) => other !== world)
  for (let cuts = 0; cuts < 3; cuts += 1) {
    const sides = [some(world), some(others[world.pick(others.length)] ?? world)]
    const [from = [], to = []] = world.chance(0.5) ? sides : sides.toReversed()
    sometime(() => {
      world.cut(from, to, world.chance(0.5))
      world.queue.after(between(world, 1_000, 25_000), () => world.heal(from, to))
    })
  }
  sometime(() => {
    for (const [name, { process }] of world.nodes) {
      if (process?.replicator.zones.others.get('z0')?.note().isRelay) bounce(world, name)
    }
  })
}

/** A zone that has restarted as a whole removes nothing elsewhere until its lists are complete. */
async function compareAtEnd(worlds: readonly ClusterWorld[]): Promise<string[]> {
  const differences = [...compare(worlds, 'web')]
  const hasRestarted = worlds.some(({ nodes }) =>
    [...nodes.values()].some(({ process }) => process?.plane.gap === 'starting'),
  )
  if (differences.length === 0 || !hasRestarted) return differences
  await worlds[0]?.runUntil(AGREED_S * 1_000 + COMPLETE_AFTER_MS)
  return [...compare(worlds, 'web')]
}

/** Each node must show of each other zone what that zone shows itself, without marks. */
function* compare(worlds: readonly ClusterWorld[], service: string): Iterable<string> {
  const textOf = ({ id, record, homeZone }: ShownInstance) =>
    [
      id,
      record.content.version,
      record.content.weight,
      effectiveStatus(record),
      homeZone?.state ?? 'reachable',
    ].join(' ')
  const viewOf = (process: NodeProcess | undefined, zone: string) => {
    const shown = [...(process?.plane.snapshot({ env: 'default', service }).instances ?? [])]
    return shown
      .filter((instance) => instance.zone === zone)
      .map(textOf)
      .sort()
      .join()
  }
  for (const { zone, nodes } of worlds) {
    const truths = Array.from(nodes.values(), ({ process }) => viewOf(process, zone))
    for (const world of worlds) {
      for (const [name, { process }] of world.nodes) {
        const view = viewOf(process, zone)
        if (!world.isServing(name) || truths.includes(view)) continue
        yield `at ${world.nowMs} ms, ${name} shows [${view}] of ${zone}, not [${truths[0]}]`
      }
    }
  }
}
