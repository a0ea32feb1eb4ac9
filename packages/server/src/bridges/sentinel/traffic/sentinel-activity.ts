/**
 * The current activity of an application's resources. Each node sums the machines that it calls,
 * and the node that has the request adds these shares and sorts the rows.
 *
 * @module
 */

import { RegistryError, shownName, type SentinelActivity } from '@rollcall/protocol'
import { compareText, Slices } from '@rollcall/runtime'
import type { Topic } from '../../calls/node-shares.ts'
import type { CalledMachine } from '../callers.ts'
import { listRows, sumByKey, treeRows, type RowOrder } from './activity-rows.ts'
import type { AppResources, ResourceSource } from './app-resources.ts'
import { addTally, emptyTally, figuresOf, type Tally } from './figures.ts'
import { readActivity, type ActivityView } from './machine-readings.ts'
import {
  matcherOf,
  missingOf,
  SHARE_WITHIN_MS,
  withoutOverlap,
  type ResourceQuery,
  type SumCoverage,
  type TrafficOptions,
} from './share.ts'

export interface ActivityQuery extends ResourceQuery, RowOrder {
  readonly view?: ActivityView | undefined
  /** Only the machine with this id. */
  readonly machine?: string | undefined
  /** Only the resource with this name. */
  readonly resource?: string | undefined
}

interface Question extends Pick<ActivityQuery, 'machine' | 'resource' | 'search'> {
  readonly app: string
  readonly view: ActivityView
}

interface ActivityShare extends SumCoverage {
  readonly sums: readonly [key: string, Tally][]
  /** Empty unless the question has a resource. */
  readonly byMachine: readonly [machine: string, Tally][]
}

/** Returns the cached readings for a key, creating them if needed. */
type ReadingsCache = (key: string, source: ResourceSource) => AppResources

const FETCH_EVERY_MIN_MS = 1_000
const FETCH_EVERY_MAX_MS = 20_000
/** A large application is read less often, so that an open page cannot occupy a node. */
const ROWS_PER_MS = 20

export class SentinelActivitySums {
  readonly #options: TrafficOptions
  readonly #readingsOf: ReadingsCache
  readonly #topic: Topic<Question, ActivityShare>

  constructor(options: TrafficOptions, readingsOf: ReadingsCache) {
    const { shares } = options
    this.#options = options
    this.#readingsOf = readingsOf
    this.#topic = shares.topic('sentinel.activity', SHARE_WITHIN_MS, this.#ownShare.bind(this))
  }

  async read(app: string, query: ActivityQuery): Promise<SentinelActivity> {
    const { view = 'list', machine, resource, search, limit } = query
    const machines = selected(this.#options.callers.all(app), machine)
    if (machine !== undefined && machines.length === 0) {
      const message = `${shownName(app)} has no healthy machine ${machine}. Choose the IP:PORT of a machine that sends heartbeats.`
      throw new RegistryError('instance_not_found', message)
    }
    // A tree is searched after the sum, because it also shows the relatives of a match.
    const question: Question = { app, view, machine, ...(view === 'list' && { resource, search }) }
    const nodes = machines.map(({ node }) => node)
    const asked = await this.#topic.askAll(question, nodes)
    const answers = withoutOverlap(asked, machines)
    const shares = [...answers.values()]
    const sums = sumByKey(shares.flatMap((share) => share.sums))
    const rows = view === 'tree' ? treeRows(sums, query, filterOf(query)) : listRows(sums, query)
    return {
      app,
      resources: rows.slice(0, limit),
      total: rows.length,
      machines: shares.flatMap(({ summed }) => summed).length,
      ...(question.resource !== undefined && { byMachine: machineRows(shares, machines) }),
      missing: missingOf(machines, { ...asked, answers }),
    }
  }

  async #ownShare(question: Question): Promise<ActivityShare> {
    const { app, view, machine, resource } = question
    const { callers, clock } = this.#options
    const source: ResourceSource = {
      read: (call, checkSharing) => readActivity(call, view, checkSharing),
      everyMs,
    }
    const readings = this.#readingsOf(JSON.stringify([app, view, machine]), source)
    readings.sharedLogs.setMachines(callers.all(app))
    const coverage = await readings.refresh(selected(callers.own(app), machine))
    const keys = readings.names().map(({ name }) => name)
    const sums = new Map(keys.filter(filterOf(question)).map((key) => [key, emptyTally()]))
    const rows = readings.rows()
    const byMachine: [string, Tally][] = []
    const slices = new Slices(clock)
    for (const [id, { names, numbers }] of rows) {
      const own = emptyTally()
      for (const [at, { name }] of names.entries()) {
        const sum = sums.get(name)
        if (sum) addTally(sum, numbers, at * sum.length)
        if (name === resource) addTally(own, numbers, at * own.length)
      }
      if (resource !== undefined) byMachine.push([id, own])
      if (slices.isOver(names.length)) await slices.pause()
    }
    return { ...coverage, summed: [...rows.keys()], sums: [...sums], byMachine }
  }
}

function everyMs(rows: number): number {
  return Math.min(Math.max(FETCH_EVERY_MIN_MS, rows / ROWS_PER_MS), FETCH_EVERY_MAX_MS)
}

function selected(machines: readonly CalledMachine[], wanted?: string): readonly CalledMachine[] {
  return wanted === undefined ? machines : machines.filter(({ id }) => id === wanted)
}

function filterOf(query: Pick<Question, 'resource' | 'search'>): (name: string) => boolean {
  const hasWords = matcherOf(query.search)
  return (name) => name === (query.resource ?? name) && hasWords(name)
}

function machineRows(
  shares: readonly ActivityShare[],
  machines: readonly CalledMachine[],
): NonNullable<SentinelActivity['byMachine']> {
  const hostnames = new Map(machines.map(({ id, hostname }) => [id, hostname]))
  const callsOf = ([passed, blocked]: Tally): number => passed + blocked
  return shares
    .flatMap(({ byMachine }) => byMachine)
    .sort(([a, ofA], [b, ofB]) => callsOf(ofB) - callsOf(ofA) || compareText(a, b))
    .map(([machine, tally]) => ({
      machine,
      hostname: hostnames.get(machine) ?? '',
      ...figuresOf(tally),
    }))
}
