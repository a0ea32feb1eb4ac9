/**
 * Kubernetes as the source of copies: joins the lists of Services, slices, namespaces and nodes.
 *
 * @module
 */

import { KUBERNETES_KEYS, RegistryError } from '@rollcall/protocol'
import { appendTo, compareText, getOrAdd } from '@rollcall/runtime'
import type { Question, SideEntry, SideReading, Source } from '../side.ts'
import { FollowedList, type ListOptions } from './followed-list.ts'
import {
  fullNameOf,
  OWNER_LABEL,
  pathOf,
  SERVICE_LABEL,
  type KubeObject,
  type KubeNode,
  type Service,
  type Slice,
  type Texts,
} from './objects.ts'
import { choiceBehind, choiceOf, originalsOf, type SelectedService } from './originals.ts'
import type { RollcallSide } from './rollcall-side.ts'

export interface ClusterOptions extends ListOptions {
  readonly name: string
  /** The namespaces to mirror. Undefined means all. */
  readonly namespaces: readonly string[] | undefined
  readonly rollcall: RollcallSide
}

/** The lists of one namespace, or of all. */
interface Scope {
  readonly services: FollowedList<Service>
  readonly slices: FollowedList<Slice>
  readonly namespaces: FollowedList<KubeObject>
  /** The Services that have had slices since the last list. If they vanish, they were deleted. */
  seen: { readonly lists: number; readonly services: Set<string> }
}

/** What a reading has learnt from the lists. */
interface Survey {
  /** By `fullNameOf`. */
  readonly chosen: Map<string, SelectedService & { readonly isCurrent: boolean }>
  /**
   * The Services for which the reading is complete: it has every instance that should be copied.
   */
  readonly certain: Set<string>
  /**
   * The names of the Services that may be selected by a namespace annotation that the mirror cannot
   * read.
   */
  readonly undecided: Set<string>
}

export class ClusterSource implements Source {
  readonly #options: ClusterOptions
  readonly #scopes: readonly Scope[]
  /**
   * The Kubernetes Nodes. They are listed only once a Service uses node ports, so that other setups
   * need no right to read them.
   */
  #machines: FollowedList<KubeNode> | undefined
  #chosen: Survey['chosen'] = new Map()
  /** For each `nameOf`, the Service that has got that name without an annotation, by `fullNameOf`. */
  readonly #holders = new Map<string, string>()
  /**
   * Caches the entries of each Service. Reusing the objects saves hashing them again in each round.
   */
  readonly #originals = new WeakMap<Service, { version: string; entries: SideEntry[] }>()

  constructor(options: ClusterOptions) {
    this.#options = options
    this.#scopes = (options.namespaces ?? [undefined]).map((name) => ({
      services: FollowedList.start(pathOf('services', name), options),
      slices: FollowedList.start(pathOf('endpointslices', name), options),
      namespaces: FollowedList.start(`/api/v1/namespaces${name ? `/${name}` : ''}`, options),
      seen: { lists: 0, services: new Set() },
    }))
  }

  async read({ wants }: Question): Promise<SideReading> {
    const lists = this.#scopes.flatMap((scope) => [scope.services, scope.slices, scope.namespaces])
    await Promise.all(lists.map(({ tried }) => tried))
    const failures = this.#scopes.flatMap((scope) => failureOf(scope) ?? [])
    if (failures.length === this.#scopes.length)
      throw new RegistryError('unavailable', failures[0] ?? '')
    const survey: Survey = { chosen: new Map(), certain: new Set(), undecided: new Set() }
    for (const scope of this.#scopes) this.#survey(scope, survey)
    const { certain, undecided } = survey
    this.#chosen = survey.chosen
    const wanted = [...survey.chosen.values()].filter(({ choice }) => wants(choice.name))
    const known = await this.#options.rollcall.knownOf(
      new Set(wanted.map(({ choice }) => choice.name)),
    )
    const chosen = this.#withoutRivals(wanted, known.origins).filter(({ isCurrent }) => isCurrent)
    for (const { service, choice } of chosen) {
      if (choice.address !== 'node-ports') continue
      await (this.#machines ??= FollowedList.start('/api/v1/nodes', this.#options)).tried
      if (this.#machines.items) continue
      this.#skip(service, this.#machines.failure?.reason ?? '')
      certain.delete(fullNameOf(service))
      undecided.add(choice.name)
    }
    return {
      entries: chosen.flatMap((one) => this.#originalsOf(one)).filter((one) => !known.has(one)),
      writable: [],
      ended: [],
      hides: (service) => failures.length > 0 || undecided.has(service),
      isCertain: ({ metadata }) => certain.has(metadata[KUBERNETES_KEYS.service] ?? ''),
      doubt: failures[0],
    }
  }

  #survey(scope: Scope, { chosen, certain, undecided }: Survey): void {
    const { services, slices, namespaces } = scope
    const failure = failureOf(scope)
    const isCurrent = failure === undefined
    if (failure) this.#options.report.once(`Skipping a namespace for now. ${failure}`)
    else if (!namespaces.items) {
      this.#options.report.once(
        `Cannot read the annotations of a namespace. ${namespaces.failure?.reason}`,
      )
    }
    const lists = services.lists + slices.lists
    if (scope.seen.lists !== lists) scope.seen = { lists, services: new Set() }
    const slicesOf = new Map<string, Slice[]>()
    for (const slice of slices.items?.values() ?? []) {
      const { namespace, labels } = slice.metadata
      if (!labels?.[OWNER_LABEL])
        appendTo(slicesOf, `${namespace}/${labels?.[SERVICE_LABEL]}`, slice)
    }
    for (const [key, service] of services.items ?? []) {
      const { name, namespace, labels, annotations } = service.metadata
      if (labels?.[OWNER_LABEL]) continue
      const inherited = namespaces.items?.get(`/${namespace}`)?.metadata.annotations
      const stated = choiceOf(service, inherited)
      const isWrong = typeof stated === 'string'
      if (isWrong)
        this.#options.report.once(`Ignoring the annotations of the Service ${key}. ${stated}`)
      // A mistake in an annotation must not take a running service away.
      const choice = isWrong ? this.#lastValidChoice(service, inherited) : stated
      if (choice) chosen.set(key, { service, choice, slices: slicesOf.get(key) ?? [], isCurrent })
      if (!namespaces.items && !annotations?.['rollcall/mirror']) {
        undecided.add(annotations?.['rollcall/name'] ?? name)
      } else if (slicesOf.has(key) && (choice || !isWrong)) scope.seen.services.add(key)
    }
    for (const key of isCurrent ? scope.seen.services : []) certain.add(key)
  }

  /**
   * Returns the last valid choice of a Service whose annotations are now invalid. After a restart
   * of the mirror, it is reconstructed from the copies in Rollcall.
   */
  #lastValidChoice(
    service: Service,
    inherited: Texts | undefined,
  ): SelectedService['choice'] | undefined {
    const key = fullNameOf(service)
    const known = this.#chosen.get(key)?.choice
    if (known) return known
    const copy = this.#options.rollcall.copyOf(key)
    return copy && choiceBehind(copy, service, inherited)
  }

  /**
   * If several Services map to the same name, keeps only the Service that already has copies, or
   * else the oldest. That Service keeps the name even while it is deleted, so that production
   * callers never reach staging pods.
   */
  #withoutRivals<One extends SelectedService>(
    chosen: readonly One[],
    origins: ReadonlySet<string>,
  ): One[] {
    const rankOf = ({ service }: One): string =>
      `${origins.has(fullNameOf(service)) ? 0 : 1} ${service.metadata.creationTimestamp} ${fullNameOf(service)}`
    this.#releaseNames()
    return chosen
      .map((one) => ({ one, rank: rankOf(one) }))
      .sort((a, b) => compareText(a.rank, b.rank))
      .flatMap(({ one }) => {
        const { service, choice } = one
        const own = fullNameOf(service)
        const holder = choice.isNamed ? own : getOrAdd(this.#holders, nameOf(choice), () => own)
        if (holder === own) return one
        const has = this.#chosen.has(holder) ? 'has' : 'had'
        this.#skip(service, `${holder} ${has} the same name. Set rollcall/name or rollcall/env.`)
        return []
      })
  }

  /** Frees the names of Services whose annotations now give them another name or env. */
  #releaseNames(): void {
    for (const [name, holder] of this.#holders) {
      const choice = this.#chosen.get(holder)?.choice
      if (choice && nameOf(choice) !== name) this.#holders.delete(name)
    }
  }

  #originalsOf(chosen: SelectedService): SideEntry[] {
    const { service, choice, slices } = chosen
    const machines = choice.address === 'node-ports' ? this.#machines?.items : undefined
    const parts = [...slices, ...(machines?.values() ?? [])]
    const version = JSON.stringify([choice, parts.map(({ metadata }) => metadata.resourceVersion)])
    const before = this.#originals.get(service)
    if (before?.version === version) return before.entries
    const entries = originalsOf(chosen, this.#options.name, machines)
    this.#originals.set(service, { version, entries })
    return entries
  }

  #skip(service: Service, reason: string): void {
    this.#options.report.once(`Skipping the Service ${fullNameOf(service)}. ${reason}`)
  }
}

function nameOf({ env, name }: SelectedService['choice']): string {
  return `${env} ${name}`
}

/**
 * Returns why a scope cannot be read. Lacking the right to read namespaces is not a failure, since
 * the mirror can still follow the annotations of Services.
 */
function failureOf({ services, slices, namespaces }: Scope): string | undefined {
  const isNeeded = !namespaces.items && !namespaces.failure?.isRefusal
  return (services.failure ?? slices.failure ?? (isNeeded ? namespaces.failure : undefined))?.reason
}
