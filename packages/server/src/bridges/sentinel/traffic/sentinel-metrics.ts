/**
 * The calls of an application in the last five minutes, summed over its machines.
 *
 * ```
 *   request ──▶ any node ──1. totals──▶ each calling node ──metric──▶ its machines
 *                        ──2. points of the busiest resources──▶
 * ```
 *
 * Nothing is stored or copied between nodes: a node that takes over a machine reads the whole
 * window from its log.
 *
 * @module
 */

import type { SentinelMetrics, SentinelPoint } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { loggedName, secondOf } from '@rollcall/sentinel'
import type { Topic } from '../../calls/node-shares.ts'
import type { CalledMachine } from '../callers.ts'
import { Kept } from '../kept.ts'
import { sentinelIdOf } from '../machine.ts'
import { WINDOW_MS, KEEP_MS, MetricFeed } from './metric-feed.ts'
import {
  busiestFirst,
  matcherOf,
  missingOf,
  nodeCoverageOf,
  SHARE_WITHIN_MS,
  sumsByName,
  VIEWED_APPS,
  withoutOverlap,
  type ResourceQuery,
  type SumCoverage,
  type TrafficOptions,
} from './share.ts'
import { SharedLogs } from './shared-logs.ts'
import { addPoint, Sums, type Point, type Window } from './sums.ts'
import { Polls } from './polls.ts'

export interface MetricQuery extends ResourceQuery {
  /** Only the resource with this name. */
  readonly resource?: string | undefined
}

type TotalsQuestion = Window & Omit<MetricQuery, 'limit'> & { readonly app: string }
type PointsQuestion = Window & { readonly app: string; readonly resources: readonly string[] }

interface PointsShare extends SumCoverage {
  /** The points of each resource, in the order of the resources in the question. */
  readonly points: readonly (readonly Point[])[]
}

const NODE_POINTS_MAX = 800_000
const POINT_BYTES = 160
/**
 * How far the window ends before the present. Sentinel writes the metrics of a second up to one
 * second after its end, and a fetch is reused for one more second.
 */
const DELAY_MS = 2_000

export class SentinelMetricSums {
  readonly #options: TrafficOptions
  readonly #apps: Kept<AppMetrics>
  readonly #totals: Topic<TotalsQuestion, readonly [string, number][]>
  readonly #points: Topic<PointsQuestion, PointsShare>

  constructor(options: TrafficOptions) {
    const { shares, clock } = options
    this.#options = options
    this.#apps = new Kept(clock, VIEWED_APPS)
    options.workingMemory?.add('cachedAnswers', this.#apps.asHolder(POINT_BYTES))
    this.#totals = shares.topic('sentinel.totals', SHARE_WITHIN_MS, this.#ownTotals.bind(this))
    this.#points = shares.topic('sentinel.points', SHARE_WITHIN_MS, this.#ownPoints.bind(this))
  }

  async read(app: string, { limit, ...filter }: MetricQuery): Promise<SentinelMetrics> {
    const { callers, clock } = this.#options
    const to = secondOf(clock.wallMs()) - DELAY_MS
    const window = { app, from: to - WINDOW_MS, to }
    const machines = callers.all(app)
    const totals = await this.#totals.askAll({ ...window, ...filter })
    const ranked = busiestFirst(sumsByName([...totals.answers.values()].flat()))
    const names = ranked.slice(0, limit)
    const asked = await this.#points.askAll({ ...window, resources: names }, totals.answers.keys())
    const answers = withoutOverlap(asked, machines)
    const shares = [...answers.values()]
    const failures = new Map([...totals.failures, ...asked.failures])
    const resources = names.map((resource, at) => ({
      resource,
      points: sumOf(shares.flatMap(({ points }) => points[at] ?? [])),
    }))
    const stopped = this.#stoppedOf(window, shares)
    return {
      ...window,
      resources,
      total: ranked.length,
      machines: new Set(shares.flatMap(({ complete }) => complete)).size,
      missing: missingOf(machines, { answers, failures }),
      ...(stopped.length > 0 && { stopped }),
    }
  }

  /** Returns the unhealthy machines that ran during the window, and that no node had read. */
  #stoppedOf(
    { app, from }: Omit<PointsQuestion, 'resources'>,
    shares: readonly SumCoverage[],
  ): string[] {
    const summed = new Set(shares.flatMap((share) => share.summed))
    return (this.#options.directory.find(app)?.machines ?? [])
      .filter(({ isHealthy, lastHeartbeatMs }) => !isHealthy && lastHeartbeatMs >= from)
      .map(sentinelIdOf)
      .filter((id) => !summed.has(id))
  }

  async #ownTotals(question: TotalsQuestion): Promise<readonly [string, number][]> {
    const { app, search = '', resource } = question
    const { callers, node } = this.#options
    const machines = callers.all(app)
    const own = machines.filter((machine) => machine.node === node)
    const known = this.#apps.get(app)
    if (!known && own.length === 0) return []
    // If another node now sums one of these machines, start again: a machine cannot be subtracted
    // from the sums.
    const hasLost = machines.some((machine) => machine.node !== node && known?.has(machine.id))
    if (hasLost) this.#apps.forget(app)
    const room = () => NODE_POINTS_MAX - this.#apps.size
    const metrics = this.#apps.use(app, () => new AppMetrics(this.#options, room))
    metrics.sharedLogs.setMachines(machines)
    await metrics.refresh(own)
    const hasWords = matcherOf(loggedName(search))
    const wanted = resource === undefined ? undefined : loggedName(resource)
    return metrics.sums.totals(question, (name) => name === (wanted ?? name) && hasWords(name))
  }

  #ownPoints(question: PointsQuestion): PointsShare {
    const metrics = this.#apps.get(question.app)
    if (!metrics) return { complete: [], missing: [], summed: [], points: [] }
    const points = question.resources.map((resource) => metrics.sums.points(resource, question))
    return { ...metrics.coverage(question.from), points }
  }
}

function sumOf(points: readonly Point[]): SentinelPoint[] {
  const sums = new Map<number, Point>()
  for (const point of points) addPoint(sums, point)
  return [...sums.values()]
    .sort(([a], [b]) => a - b)
    .map(([at, passed, blocked, ended, failed, totalMs]) => {
      const responseMs = ended === 0 ? 0 : Math.round((100 * totalMs) / ended) / 100
      return { at, passed, blocked, failed, completed: ended, responseMs }
    })
}

const APP_POINTS_MAX = 400_000
const FETCH_EVERY_MS = 1_000

/** The share of this node in the metrics of one application: the sums over the machines that it calls. */
class AppMetrics {
  readonly sums = new Sums()
  readonly sharedLogs: SharedLogs
  readonly #clock: TrafficOptions['clock']
  readonly #feeds = new Map<string, MetricFeed>()
  readonly #polls: Polls

  /** `roomOfNode` returns by how much the sums of all applications may grow. */
  constructor({ port, clock }: TrafficOptions, roomOfNode: () => number) {
    const room = () => Math.min(APP_POINTS_MAX - this.size, roomOfNode())
    const sharedLogs = new SharedLogs(clock)
    const newFeed = () => new MetricFeed({ port, clock, sums: this.sums, sharedLogs, room })
    const fetch = (machine: CalledMachine) =>
      getOrAdd(this.#feeds, machine.id, newFeed).fetch(machine)
    this.sharedLogs = sharedLogs
    this.#clock = clock
    this.#polls = new Polls({ fetch, everyMs: () => FETCH_EVERY_MS, clock })
  }

  get size(): number {
    return this.sums.size
  }

  /** Whether the sums contain calls of this machine, or may receive them from a running call. */
  has(machine: string): boolean {
    return this.#feeds.get(machine)?.mayBeSummed(this.#clock.wallMs() - KEEP_MS) === true
  }

  refresh(machines: readonly CalledMachine[]): Promise<void> {
    this.sums.dropBefore(this.#clock.wallMs() - KEEP_MS)
    const own = new Set(machines.map(({ id }) => id))
    // Keep the feed of a machine that is in the sums: if the machine returns, reading must continue
    // from the same position.
    for (const id of this.#feeds.keys()) if (!own.has(id) && !this.has(id)) this.#feeds.delete(id)
    return this.#polls.refresh(machines)
  }

  coverage(fromMs: number): SumCoverage {
    const problems = this.#polls.problems()
    for (const [id, problem] of problems) {
      problems.set(id, problem ?? this.#feeds.get(id)?.loss(fromMs))
    }
    const summed = [...this.#feeds].flatMap(([id, feed]) => (feed.isSummed(fromMs) ? [id] : []))
    return { ...nodeCoverageOf(problems), summed }
  }
}
