/**
 * Answers who uses a service or watches a key, for the whole cluster. Each node remembers only its own
 * callers, and the node that has the request asks the others (`docs/adr/0043-consumers.md`).
 *
 * @module
 */

import {
  RegistryError,
  type ConsumerSummary,
  type Coverage,
  type KeyWatchers,
  type ServiceConsumers,
  type ServiceDependencies,
} from '@rollcall/protocol'
import {
  holderOf,
  stepwise,
  type Actor,
  type Clock,
  type Logger,
  type Steps,
} from '@rollcall/runtime'
import type { InstancePlane, MemberStatus, ServiceKey, WeightKind } from '../../instances/index.ts'
import type { NodeShares, Shares, Topic } from '../calls/node-shares.ts'
import {
  AddressIndex,
  type IndexedInstances,
  type SecondFamilyOf,
} from '../locations/address-index.ts'
import {
  activityOf,
  byName,
  listCallers,
  NEIGHBOURS_MAX,
  type CallerList,
  type CallerListOptions,
} from './caller-list.ts'
import { CAVEATS, coverageOf } from './coverage.ts'
import {
  addUsage,
  ShareReader,
  type CallerGroup,
  type CallersShare,
  type DependenciesShare,
  type Share,
  type SharedDependency,
} from './shares.ts'
import type { AccessList } from '../../security/index.ts'
import { LookUps, type CallerMemory, type ReadingCaller } from './look-ups.ts'
import { sourcesOf } from './meanings.ts'
import { eurekaReaderOf, usageOf, type ServiceUsage } from './usage.ts'
import type { WorkingMemory } from '../memory/working-memory.ts'
import { usesThatFit, UseTable } from './use-table.ts'
import { protocolsIgnoring, weightWarning, type ProtocolConsumers } from './weight-support.ts'

export interface ConsumersOptions {
  readonly instances: CallerMemory['instances'] & IndexedInstances & Pick<InstancePlane, 'list'>
  /**
   * Without a catalog, the answer does not say which state the watchers of a key have been sent.
   */
  readonly catalog?: CallerMemory['catalog']
  readonly shares: NodeShares
  readonly cluster: {
    members(): readonly Pick<MemberStatus, 'id' | 'state'>[]
    zones(): readonly unknown[]
  }
  readonly secondFamilyOf?: SecondFamilyOf
  /** The size limit of the table of callers. With 0, this node records no callers. */
  readonly usesMax: number
  /** Accounts for the memory of the table, and lowers `usesMax` on a node with little memory. */
  readonly workingMemory?: Pick<WorkingMemory, 'add' | 'limitBytes'>
  /** The access list. A principal with limits may use only a share of `usesMax`. */
  readonly access?: { readonly current: AccessList } | undefined
  readonly clock: Clock
  readonly log?: Logger
}

export interface ConsumersQuery {
  /** The maximum number of callers in a list. */
  readonly limit?: number | undefined
  /** Omits the names of the services for which it returns false. */
  readonly among?: ((key: ServiceKey) => boolean) | undefined
}

const ANSWER_WITHIN_MS = 2_000
const SWEEP_EVERY_MS = 600_000
const DEFAULT_LIMIT = 100
/**
 * The work for one dependency: finding its instance counts needs a search in the list of all
 * services.
 */
const STEPS_PER_DEPENDENCY = 64

export class Consumers implements Actor {
  readonly #options: ConsumersOptions
  readonly #memory: CallerMemory
  readonly #byAddress: AddressIndex
  readonly #consumers: Topic<ServiceKey, CallersShare>
  readonly #dependencies: Topic<ServiceKey, DependenciesShare>
  readonly #watchers: Topic<string, CallersShare>
  #hasWarnedOfEureka = false

  constructor(options: ConsumersOptions) {
    const { instances, workingMemory, access, secondFamilyOf, clock } = options
    const usesMax = Math.min(options.usesMax, usesThatFit(workingMemory?.limitBytes ?? Infinity))
    const isLimited = (name: string): boolean => !!access?.current.principals.get(name)?.limits
    const startMs = clock.monotonicMs()
    this.#options = options
    this.#byAddress = new AddressIndex(instances, clock, (one) => sourcesOf(one, secondFamilyOf))
    this.#memory = {
      table: usesMax > 0 ? new UseTable(usesMax, isLimited) : undefined,
      instances,
      catalog: options.catalog,
      secondFamilyOf,
      nowS: () => Math.floor((clock.monotonicMs() - startMs) / 1_000),
    }
    workingMemory?.add(
      'histories',
      holderOf(() => this.#memory.table?.heldBytes ?? 0),
    )
    this.#consumers = this.#topic('consumers', (reader, key) => reader.consumersOf(key))
    this.#watchers = this.#topic('key-watchers', (reader, key) => reader.watchersOf(key))
    this.#dependencies = this.#topic('dependencies', (reader, key) =>
      reader.dependenciesOf(key, instances.snapshot(key).instances),
    )
  }

  lookUpsOf(reader: ReadingCaller): LookUps {
    return new LookUps(this.#memory, reader)
  }

  async of({ env, service }: ServiceKey, query: ConsumersQuery = {}): Promise<ServiceConsumers> {
    const shares = await this.#askAll(this.#consumers, { env, service })
    const listOf = (part: 'named' | 'readAll') => this.#list(groupsIn(shares, part), query)
    const named = await listOf('named')
    const readAll = await listOf('readAll')
    const { services, total, unnamed, callers, protocols } = named
    const coverage = this.#coverage(shares, {
      readAll: readAll.total > 0,
      byAddress: services.some(({ by }) => by === 'address'),
      dns: protocols.has('dns'),
      proxy: true,
    })
    const ofAll = { readAll: readAll.callers, readAllTotal: readAll.total }
    return { env, service, services, total, unnamed, consumers: callers, ...ofAll, ...coverage }
  }

  /**
   * Returns the consumers of a service that has no instance up. Returns undefined if an instance is
   * up, or if the service has no consumers.
   */
  async askingFor(
    key: ServiceKey,
    { among }: ConsumersQuery = {},
  ): Promise<ConsumerSummary | undefined> {
    if (this.#countsOf(key).up > 0) return undefined
    const { env, service, services, total, unnamed } = await this.of(key, { among, limit: 1 })
    return total > 0 ? { env, service, services, total, unnamed } : undefined
  }

  /**
   * Returns a warning that names the consumers that may ignore the weights of a service, or
   * undefined if there are none.
   */
  async weightWarningFor(
    key: ServiceKey,
    weighting: WeightKind,
    { among }: ConsumersQuery = {},
  ): Promise<string | undefined> {
    const { env, service } = key
    const shares = await this.#askAll(this.#consumers, { env, service })
    const consumers: ProtocolConsumers[] = []
    for (const protocol of protocolsIgnoring(weighting)) {
      const summaryOf = async (part: 'named' | 'readAll'): Promise<ConsumerSummary> => {
        const groups = withProtocol(groupsIn(shares, part), protocol)
        return { env, service, ...(await this.#list(groups, { among, limit: 1 })) }
      }
      const named = await summaryOf('named')
      consumers.push({ protocol, named, readAll: await summaryOf('readAll') })
    }
    return weightWarning(weighting, consumers)
  }

  async dependenciesOf(
    { env, service }: ServiceKey,
    query: ConsumersQuery = {},
  ): Promise<ServiceDependencies> {
    const shares = await this.#askAll(this.#dependencies, { env, service })
    const all = [...shares.answers.values()]
    const used = all.flatMap((share) => share.dependencies)
    const dependencies = await stepwise(this.#options.clock, this.#joined(used, query))
    const readsAll = all.some((share) => share.readsAll)
    const byAddress = dependencies.some(({ by }) => by === 'address')
    const coverage = this.#coverage(shares, { readAll: readsAll, byAddress, proxy: true })
    return { env, service, dependencies, readsAll, ...coverage }
  }

  async watchersOf(key: string, query: ConsumersQuery = {}): Promise<KeyWatchers> {
    const shares = await this.#askAll(this.#watchers, key)
    const groups = groupsIn(shares, 'named')
    const { catalog } = this.#options
    // The view of another node may lack the last change.
    const changedAt = catalog?.readNow() && catalog.marked.changedAt(key)
    const ofKey = { isOfKey: true, changedAt }
    const { callers, total, arrival, services } = await this.#list(groups, query, ofKey)
    const byAddress = services.some(({ by }) => by === 'address')
    // Each zone has its own keys.
    const coverage = this.#coverage(shares, { byAddress, plainReads: true, zones: false })
    return { key, watchers: callers, total, arrival, ...coverage }
  }

  /** Lists all services with their last use. Unlike the other answers, it covers only this node. */
  *usage({ among = () => true }: ConsumersQuery = {}): Steps<ServiceUsage[]> {
    const from = this.#hasWarnedOfEureka ? undefined : yield* eurekaReaderOf(this.#memory)
    if (from !== undefined) {
      this.#hasWarnedOfEureka = true
      this.#options.log?.warn(
        { from },
        'the service alerts do not fire for services that only Eureka clients use; remove the line "and time()" from both alerts',
      )
    }
    return yield* usageOf(this.#memory, this.#options.instances, among)
  }

  /** Periodically removes expired callers from the table, until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    const { table, nowS } = this.#memory
    while (await clock.sleep(SWEEP_EVERY_MS, signal)) {
      if (table) await stepwise(clock, table.sweep(nowS()))
    }
  }

  #topic<Question, Answer>(
    name: string,
    read: (reader: ShareReader, question: Question) => Steps<Answer>,
  ): Topic<Question, Answer> {
    const { shares, instances, clock } = this.#options
    return shares.topic(name, ANSWER_WITHIN_MS, (question: Question) => {
      const { table } = this.#memory
      if (table) return stepwise(clock, read(new ShareReader(table, this.#memory), question))
      const message = `The node ${instances.place.node} notes no callers, since "limits.consumersMax" is 0.`
      throw new RegistryError('unavailable', message)
    })
  }

  /**
   * Asks all members, not only the calling nodes, because nodes with separate catalogs have
   * consumers too.
   */
  async #askAll<Question, Answer>(
    topic: Topic<Question, Answer>,
    question: Question,
  ): Promise<Shares<Answer>> {
    const { cluster, instances } = this.#options
    const idsOf = (wanted: MemberStatus['state']): string[] =>
      cluster.members().flatMap(({ id, state }) => (state === wanted ? id : []))
    const lost = idsOf('lost').map((id) => [id, `The node ${id} is not reachable.`] as const)
    const { answers, failures } = await topic.askAll(question, [
      instances.place.node,
      ...idsOf('alive'),
    ])
    return { answers, failures: new Map([...lost, ...failures]) }
  }

  async #list(
    groups: readonly CallerGroup[],
    query: ConsumersQuery,
    ofKey: Pick<CallerListOptions, 'isOfKey' | 'changedAt'> = {},
  ): Promise<CallerList> {
    const { instances, clock } = this.#options
    const { limit = DEFAULT_LIMIT, among = () => true } = query
    // The address index is built on first use, so leave it alone if there are no callers.
    const servicesAt = groups.length > 0 ? await this.#byAddress.current() : () => []
    const naming = {
      defaultEnv: instances.place.env,
      servicesAt,
      among,
      limit,
      ...ofKey,
      nowMs: clock.wallMs(),
    }
    return stepwise(clock, listCallers(groups, naming))
  }

  *#joined(
    used: readonly SharedDependency[],
    { among = () => true }: ConsumersQuery,
  ): Steps<ServiceDependencies['dependencies']> {
    const sums = new Map<string, SharedDependency>()
    for (const one of used) {
      if (among(one)) addUsage(sums, one)
      yield 1
    }
    const nowMs = this.#options.clock.wallMs()
    const dependencies: ServiceDependencies['dependencies'] = []
    for (const { env, service, isByName, ageS, callers } of sums.values()) {
      dependencies.push({
        env,
        service,
        by: isByName ? 'name' : 'address',
        callers: new Set(callers).size,
        ...activityOf(ageS, nowMs),
        ...this.#countsOf({ env, service }),
      })
      yield STEPS_PER_DEPENDENCY + callers.length
    }
    dependencies.sort((a, b) => Number(a.up > 0) - Number(b.up > 0) || byName(a, b))
    return dependencies.slice(0, NEIGHBOURS_MAX)
  }

  #countsOf({
    env,
    service,
  }: ServiceKey): Pick<ServiceDependencies['dependencies'][number], 'up' | 'total' | 'notUp'> {
    const [first] = this.#options.instances.list({ env, prefix: service })
    if (first?.service !== service) return { up: 0, total: 0 }
    const { up, ...others } = first.states
    const notUp = Object.fromEntries(Object.entries(others).filter(([, count]) => count > 0))
    return { up, total: first.instanceCount, ...(up < first.instanceCount && { notUp }) }
  }

  #coverage(shares: Shares<Share>, given: { [Name in keyof typeof CAVEATS]?: boolean }): Coverage {
    const { cluster, clock } = this.#options
    const applies: Readonly<Record<string, boolean>> = {
      zones: cluster.zones().length > 0,
      ...given,
    }
    const general = Object.entries(CAVEATS).flatMap(([name, text]) => (applies[name] ? text : []))
    return coverageOf(shares, { nowMs: clock.wallMs(), general })
  }
}

function groupsIn({ answers }: Shares<CallersShare>, part: 'named' | 'readAll'): CallerGroup[] {
  return [...answers.values()].flatMap((share) => share[part])
}

function withProtocol(groups: readonly CallerGroup[], protocol: string): CallerGroup[] {
  return groups
    .map((group) => ({
      ...group,
      callers: group.callers.filter(([, , used]) => used === protocol),
    }))
    .filter(({ callers }) => callers.length > 0)
}
