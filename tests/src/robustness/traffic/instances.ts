/**
 * Clients that register, override and cancel instances on all nodes, and readers of their list.
 *
 * @module
 */

import { HEADERS, type Instance, type ServiceView } from '@rollcall/protocol'
import { systemClock, type Random } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { jsonOf, type CatalogClient, type CatalogRequest } from '../../support/catalog-client.ts'
import { registration } from '../../support/http.ts'
import { oneOf } from '../dice.ts'
import type { InstanceChange, InstanceList, InstanceState, Loss } from '../model/instance.ts'
import { judgeInstances, mustSurvive } from '../validation/instances.ts'
import type { Finding } from '../validation/verdict.ts'

const PATH = '/services/changing'
const INSTANCES = 60
const CHANGE_EVERY_MS = 30
const READ_EVERY_MS = 250
const KINDS = ['register', 'override', 'override', 'cancel'] as const
const OVERRIDES = ['out_of_service', 'down', 'starting', null] as const
/** Needs no renewals. */
const TTL_MS = 86_400_000
const AGREED_WITHIN_MS = 30_000

export class Instances {
  readonly #clients: readonly CatalogClient[]
  readonly #random: Random
  readonly #session = Math.round(systemClock.wallMs())
  #settled: InstanceList = new Map()
  #changes: InstanceChange[] = []
  #problems: string[] = []
  #reads = 0
  #named = 0

  /** `clients`: one for each node. */
  constructor(clients: readonly CatalogClient[], random: Random) {
    this.#clients = clients
    this.#random = random
  }

  /** Runs until `signal` aborts. It can run again after `settle`. */
  async run(signal: AbortSignal): Promise<void> {
    const readers = this.#clients.map(async (_, node) => {
      while (await systemClock.sleep(READ_EVERY_MS, signal)) await this.#look(node)
    })
    // A node that does not answer delays only its own writer.
    const idle = new Set(this.#settled.keys())
    const writers = this.#clients.map(async (_, node) => {
      const pauseMs = (): number => 2 * this.#random() * CHANGE_EVERY_MS * this.#clients.length
      while (await systemClock.sleep(pauseMs(), signal)) await this.#change(node, idle)
    })
    await Promise.all([...readers, ...writers])
  }

  /** Waits until these nodes return the same list, with all changes that must survive. */
  async settle(nodes: readonly number[], losses: readonly Loss[]): Promise<Finding> {
    const isDue = (change: InstanceChange): boolean => mustSurvive(change, losses)
    const history = { settled: this.#settled, changes: this.#changes, isDue }
    let last: readonly string[] = []
    const agreed = async (): Promise<InstanceList | undefined> => {
      const lists = await Promise.all(nodes.map(async (node) => (await this.#read(node))?.list))
      last = lists.flatMap((list, at) => {
        const problems = list ? judgeInstances(list, history) : ['no answer']
        if (textOf(list) !== textOf(lists[0]))
          return [...problems, 'its list differs'].map(ofNode(nodes[at]))
        return problems.map(ofNode(nodes[at]))
      })
      return last.length === 0 ? lists[0] : undefined
    }
    const waiting = { withinMs: AGREED_WITHIN_MS, everyMs: READ_EVERY_MS }
    const list = await until('the nodes agree', agreed, waiting).catch(() => undefined)
    const acknowledged = this.#changes.filter((change) => mustSurvive(change, []))
    const excused = acknowledged.length - acknowledged.filter(isDue).length
    const finding = {
      check: 'changes of instances survive',
      judged: `${acknowledged.length} changes, of which ${excused} may be lost, and ${this.#reads} lists`,
      problems: [...this.#problems, ...last],
    }
    this.#settled = list ?? this.#settled
    this.#changes = []
    this.#problems = []
    this.#reads = 0
    return finding
  }

  /** Changes one of the `idle` instances, or adds one. */
  async #change(node: number, idle: Set<string>): Promise<void> {
    this.#named += 1
    const isNew = idle.size < INSTANCES * this.#random()
    const id = isNew || idle.size === 0 ? `i${this.#named}` : oneOf([...idle], this.#random)
    const wasIdle = idle.delete(id)
    const kind = wasIdle ? oneOf(KINDS, this.#random) : 'register'
    const value = kind === 'override' ? oneOf(OVERRIDES, this.#random) : `v${this.#named}`
    const invokedMs = systemClock.monotonicMs()
    const change = { id, kind, value, node, invokedMs, returnedMs: Infinity }
    this.#changes.push(change)
    const answer = await this.#clients[node]?.ask(...this.#requestOf(change)).catch(() => undefined)
    // A node that lacks the instance answers a cancel with 404, but stores the end of the session.
    if (!answer || (kind === 'cancel' && answer.status === 404)) return
    if (answer.status < 300) {
      change.returnedMs = systemClock.monotonicMs()
      if (kind !== 'cancel') idle.add(id)
      return
    }
    this.#changes.splice(this.#changes.indexOf(change), 1)
    if (wasIdle) idle.add(id)
    if (answer.status === 503 || (kind === 'override' && answer.status === 404)) return
    this.#problems.push(ofNode(node)(`${kind} ${id} failed: ${answer.bytes.toString()}`))
  }

  #requestOf({ id, kind, value }: InstanceChange): [string, CatalogRequest] {
    const [path, session] = [`${PATH}/instances/${id}`, this.#session]
    if (kind === 'cancel') return [`${path}?session=${session}`, { method: 'DELETE' }]
    if (kind === 'register') {
      return [
        path,
        { method: 'PUT', json: registration({ version: value ?? '', ttlMs: TTL_MS, session }) },
      ]
    }
    return [path, { method: 'PATCH', json: { statusOverride: value } }]
  }

  /** A list may lack changes that are under way. Unless it is marked, it has all settled ones. */
  async #look(node: number): Promise<void> {
    const before = [...this.#changes]
    const read = await this.#read(node)
    if (!read || read.isIncomplete) return
    this.#reads += 1
    const changes = [...new Set([...before, ...this.#changes])]
    const problems = judgeInstances(read.list, {
      settled: this.#settled,
      changes,
      isDue: () => false,
    })
    const when = `at ${Math.round(systemClock.monotonicMs())} ms`
    this.#problems.push(...problems.map((problem) => ofNode(node)(`${problem} ${when}`)))
  }

  async #read(node: number): Promise<{ list: InstanceList; isIncomplete: boolean } | undefined> {
    const answer = await this.#clients[node]?.ask(PATH).catch(() => undefined)
    if (!answer || answer.status === 503) return undefined
    if (answer.status !== 200 && answer.status !== 404) {
      this.#problems.push(ofNode(node)(`a read failed: ${answer.bytes.toString()}`))
      return undefined
    }
    const instances = answer.status === 404 ? [] : (jsonOf(answer) as ServiceView).instances
    const list = new Map(instances.map((instance) => [instance.id, stateOf(instance)]))
    return { list, isIncomplete: HEADERS.incomplete in answer.headers }
  }
}

function stateOf({ version, statusOverride }: Instance): InstanceState {
  return { version, override: statusOverride ?? null }
}

function textOf(list: InstanceList | undefined): string {
  return [...(list ?? [])]
    .map((entry) => JSON.stringify(entry))
    .sort()
    .join()
}

function ofNode(node: number | undefined): (problem: string) => string {
  return (problem) => `node ${node}: ${problem}`
}
