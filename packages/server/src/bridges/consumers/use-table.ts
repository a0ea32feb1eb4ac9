/**
 * The table of the callers that have used a name on this node. Every read passes through the table,
 * so a known caller costs only a few map look-ups and no allocation.
 *
 * A full table refuses new callers and evicts none, so a flood cannot displace a real consumer. To
 * leave room for later consumers too, missing services and keys have their own pools, and the last
 * part of each pool is reserved for names with few callers.
 *
 * @module
 */

import { ownText, type Steps } from '@rollcall/runtime'
import { shareOf } from '../limits/shared-limits.ts'

/**
 * The kind of name that a caller has used. `exact`, `anyCase` and `anySpelling` name a service, and
 * say how the caller's protocol compares names. `all` means all services with a prefix, and
 * `prefix` means all keys with a prefix.
 */
export type NameKind = 'exact' | 'anyCase' | 'anySpelling' | 'all' | 'key' | 'prefix'
export type PoolName = 'services' | 'missing' | 'keys'

/** What a caller has asked for. `env` is empty for keys, and for all envs. */
export interface AskedName {
  readonly kind: NameKind
  readonly env: string
  readonly name: string
}

export interface Who {
  /** Empty if unknown. */
  readonly address: string
  readonly principal: string
  readonly protocol: string
  /** The text with which the caller names its own services; empty without one. */
  readonly claim: string
}

/** Says whether an open watch has sent the present state of a key. */
export type IsCurrent = (key: string) => boolean

/**
 * One caller of one name. Times are whole seconds, because small integers need no separate
 * allocation.
 */
export interface NameUse extends Pick<Who, 'principal' | 'protocol'> {
  readonly pool: PoolName
  lastS: number
  /** The number of its open watches. */
  watches: number
  hasWatched: boolean
  /** When the same caller opened a watch with one more service name in its claim. */
  renamedS: number
  /**
   * For a watcher of keys: the revision up to which its closed watches have sent it all changes.
   */
  sentRevision: number
  /** For a client that polls keys: when its last poll began. */
  polledS: number
  /** For a client that polls keys: its recent pause between two polls. */
  pauseS: number
  /**
   * One function for each open watch that can fall behind, which says whether that watch is up to
   * date.
   */
  probes: Set<IsCurrent> | undefined
  /** The next caller at the same address, which has another principal or protocol. */
  next: NameUse | undefined
}

export interface UsedName extends AskedName {
  /** The callers, by claim and then by address. */
  readonly uses: Map<string, Map<string, NameUse>>
  size: number
  /** When a caller of this name was last refused for lack of room. */
  refusedS: number
}

interface Pool extends Pick<UsedName, 'size' | 'refusedS'> {
  readonly max: number
  readonly byPrincipal: Map<string, number>
}

export const KEEP_S = 86_400
const NEVER_S = -2 * KEEP_S
/**
 * A watch that ends within this time of its `renamedS` was replaced, and does not count as a
 * separate caller.
 */
const RENAMED_WITHIN_S = 2

/**
 * Fractions of `usesMax`. The pools for missing services and for keys are in addition to `usesMax`.
 */
const SHARE_OF = { missing: 0.1, keys: 0.25, oneSubject: 0.2 }
const RESERVED_SHARE = 0.2
/**
 * The reserved part of a pool accepts at most this many addresses for each claim, and this many
 * claims for each name.
 */
const FEW = { addresses: 8, claims: 64 }
/** Once a name has this many claims, callers with a new claim are recorded without it. */
const CLAIMS_MAX = 1_000
const MISSING_PER_ADDRESS_MAX = 256

/** Estimated sizes. `use`: a caller with its address. `map`: a name or a claim with its maps. */
const BYTES = { use: 220, map: 320 }
/** The share of the node's memory limit for the callers of all pools. */
const MEMORY_SHARE = 0.03

/** Returns the largest `usesMax` for a node with this memory limit. */
export function usesThatFit(limitBytes: number): number {
  const pools = 1 + SHARE_OF.missing + SHARE_OF.keys
  return Math.floor((MEMORY_SHARE * limitBytes) / (pools * BYTES.use))
}

export class UseTable {
  /** By env, then by name. */
  readonly #subjects: Readonly<Record<NameKind, Map<string, Map<string, UsedName>>>> = {
    exact: new Map(),
    anyCase: new Map(),
    anySpelling: new Map(),
    all: new Map(),
    key: new Map(),
    prefix: new Map(),
  }
  readonly #pools: Readonly<Record<PoolName, Pool>>
  readonly #subjectMax: number
  readonly #isLimited: (principal: string) => boolean
  readonly #missingByAddress = new Map<string, number>()
  #bytes = 0

  constructor(usesMax: number, isLimited: (principal: string) => boolean) {
    const poolOf = (share: number): Pool => ({
      max: usesMax * share,
      size: 0,
      refusedS: NEVER_S,
      byPrincipal: new Map(),
    })
    this.#isLimited = isLimited
    this.#pools = {
      services: poolOf(1),
      missing: poolOf(SHARE_OF.missing),
      keys: poolOf(SHARE_OF.keys),
    }
    this.#subjectMax = usesMax * SHARE_OF.oneSubject
  }

  get heldBytes(): number {
    return this.#bytes
  }

  find(wanted: AskedName, who: Who): NameUse | undefined {
    let use = this.#subject(wanted)?.uses.get(who.claim)?.get(who.address)
    while (use && (use.protocol !== who.protocol || use.principal !== who.principal)) use = use.next
    return use
  }

  /** Adds a caller that `find` did not find. Returns undefined if there is no room. */
  add(
    wanted: AskedName,
    who: Who,
    at: { readonly pool: PoolName; readonly nowS: number },
  ): NameUse | undefined {
    const known = this.#subject(wanted)
    if (known && who.claim !== '' && known.uses.size >= CLAIMS_MAX && !known.uses.has(who.claim)) {
      const unnamed = { ...who, claim: '' }
      return this.find(wanted, unnamed) ?? this.add(wanted, unnamed, at)
    }
    const { pool, nowS } = at
    if (!this.#hasRoom(known, who, pool)) {
      const full = known ?? this.#pools[pool]
      full.refusedS = nowS
      return undefined
    }
    const subject = known ?? this.#addSubject(wanted)
    if (!subject.uses.has(who.claim)) this.#bytes += mapBytes(who.claim)
    const byAddress = mapIn(subject.uses, who.claim)
    const { address, principal, protocol } = who
    const next = byAddress.get(address)
    const use = {
      principal,
      protocol,
      pool,
      lastS: nowS,
      watches: 0,
      hasWatched: false,
      renamedS: NEVER_S,
      sentRevision: 0,
      polledS: NEVER_S,
      pauseS: 0,
      probes: undefined,
      next,
    }
    byAddress.set(ownText(address), use)
    this.#count(subject, { address, pool, principal }, 1)
    return use
  }

  *subjects(kinds: readonly NameKind[]): Iterable<UsedName> {
    for (const kind of kinds) {
      for (const byName of this.#subjects[kind].values()) yield* byName.values()
    }
  }

  /** When a pool last had no room for a new name. */
  refusedS(pool: PoolName): number {
    return this.#pools[pool].refusedS
  }

  /** Removes expired callers to make room. */
  *sweep(nowS: number): Steps {
    for (const subject of this.subjects(Object.keys(this.#subjects) as NameKind[])) {
      for (const [claim, byAddress] of subject.uses) {
        for (const address of byAddress.keys()) {
          this.#sweepAddress(subject, { byAddress, address }, nowS)
          yield 1
        }
        if (byAddress.size === 0 && subject.uses.delete(claim)) this.#bytes -= mapBytes(claim)
      }
      if (subject.size > 0) continue
      this.#bytes -= mapBytes(subject.name)
      const byEnv = this.#subjects[subject.kind]
      const byName = byEnv.get(subject.env)
      if (byName?.delete(subject.name) && byName.size === 0) byEnv.delete(subject.env)
    }
  }

  #sweepAddress(
    subject: UsedName,
    { byAddress, address }: { readonly byAddress: Map<string, NameUse>; readonly address: string },
    nowS: number,
  ): void {
    let kept: NameUse | undefined
    for (const use of chainOf(byAddress.get(address))) {
      if (isRemembered(use, nowS)) kept = Object.assign(use, { next: kept })
      else this.#count(subject, { address, pool: use.pool, principal: use.principal }, -1)
    }
    if (kept) byAddress.set(address, kept)
    else byAddress.delete(address)
  }

  #subject({ kind, env, name }: AskedName): UsedName | undefined {
    return this.#subjects[kind].get(env)?.get(name)
  }

  #addSubject(wanted: AskedName): UsedName {
    const env = ownText(wanted.env)
    const name = ownText(wanted.name)
    const subject = { kind: wanted.kind, env, name, uses: new Map(), size: 0, refusedS: NEVER_S }
    mapIn(this.#subjects[wanted.kind], env).set(name, subject)
    this.#bytes += mapBytes(name)
    return subject
  }

  #hasRoom(
    subject: UsedName | undefined,
    { address, claim, principal }: Who,
    pool: PoolName,
  ): boolean {
    const { size, max, byPrincipal } = this.#pools[pool]
    const own = byPrincipal.get(principal) ?? 0
    if (size >= max || (this.#isLimited(principal) && own >= shareOf(max, size - own))) return false
    if (pool === 'missing' && (this.#missingByAddress.get(address) ?? 0) >= MISSING_PER_ADDRESS_MAX)
      return false
    if (!subject) return true
    const hasFew =
      (subject.uses.get(claim)?.size ?? 0) < FEW.addresses && subject.uses.size <= FEW.claims
    return hasFew || (subject.size < this.#subjectMax && size < max * (1 - RESERVED_SHARE))
  }

  #count(
    subject: UsedName,
    { address, pool, principal }: Pick<Who & NameUse, 'address' | 'pool' | 'principal'>,
    by: 1 | -1,
  ): void {
    subject.size += by
    this.#bytes += by * BYTES.use
    this.#pools[pool].size += by
    const { byPrincipal } = this.#pools[pool]
    byPrincipal.set(principal, (byPrincipal.get(principal) ?? 0) + by)
    if (pool !== 'missing') return
    const count = (this.#missingByAddress.get(address) ?? 0) + by
    if (count > 0) this.#missingByAddress.set(ownText(address), count)
    else this.#missingByAddress.delete(address)
  }
}

export function isRemembered({ watches, lastS, renamedS }: NameUse, nowS: number): boolean {
  return watches > 0 || (nowS - lastS <= KEEP_S && Math.abs(lastS - renamedS) > RENAMED_WITHIN_S)
}

/** Returns the callers at one address. */
export function chainOf(first: NameUse | undefined): NameUse[] {
  const uses: NameUse[] = []
  for (let use = first; use; use = use.next) uses.push(use)
  return uses
}

function mapBytes(key: string): number {
  return BYTES.map + key.length
}

function mapIn<Value>(outer: Map<string, Map<string, Value>>, key: string): Map<string, Value> {
  let inner = outer.get(key)
  if (!inner) outer.set(ownText(key), (inner = new Map<string, Value>()))
  return inner
}
