/**
 * Finds the running agents of this site, which are the visible instances of `infra.machine`, by the
 * name or an address of their machine. It needs no catalog.
 *
 * @module
 */

import { CONTAINER_METADATA_KEY, MACHINE_SERVICE } from '@rollcall/protocol'
import { sourceOf } from '../duplicates/address-evidence.ts'
import { firstLabelOf, isSameHostName } from '../duplicates/endpoints.ts'
import type { Entry, ShownInstance } from '../table/entry.ts'
import { HashedEntries } from '../table/hashed-entries.ts'
import {
  hostKey,
  reportedAddresses,
  unofferedAddresses,
  type Bridge,
  type ReportedAddresses,
} from './reported-addresses.ts'
import { WaitingAgents } from './waiting-agents.ts'

/** An agent, with what it reports about its machine. */
export interface RunningAgent extends ReportedAddresses {
  readonly instance: ShownInstance
  /** The `hostKey` of the machine's name. */
  readonly key: string
  /** The addresses that identify the machine, but are not offered to callers. */
  readonly unoffered: readonly string[]
}

export type Agents = Pick<AgentIndex, 'waiting' | 'named' | 'at' | 'callingFrom' | 'offersVersion'>

interface Indexed {
  readonly agent: RunningAgent
  readonly keys: readonly string[]
}

export class AgentIndex {
  readonly waiting = new WaitingAgents()
  readonly #entries = new HashedEntries()
  readonly #indexed = new Map<Entry, Indexed>()
  #offersVersion = 0

  /** Changes whenever the unoffered addresses of any machine change. */
  get offersVersion(): number {
    return this.#offersVersion
  }

  /** Call it when an entry has appeared or disappeared, or its content has changed. */
  changed(entry: Entry): void {
    this.waiting.changed(entry)
    if (entry.service.name !== MACHINE_SERVICE) return
    const unoffered = (): string => this.#indexed.get(entry)?.agent.unoffered.join() ?? ''
    const before = unoffered()
    this.#index(entry)
    if (unoffered() !== before) this.#offersVersion += 1
  }

  #index(entry: Entry): void {
    for (const key of this.#indexed.get(entry)?.keys ?? []) this.#entries.delete(key, entry)
    this.#indexed.delete(entry)
    if (!entry.isShown()) return
    const { hostname, metadata } = entry.record.content
    const agent = {
      instance: entry,
      key: hostKey(entry.id),
      ...reportedAddresses(metadata),
      unoffered: unofferedAddresses(metadata),
    }
    const keys = [agent.key, firstLabelOf(hostname), sourceKeyOf(agent), ...agent.all]
    for (const key of keys) this.#entries.add(key, entry)
    this.#indexed.set(entry, { agent, keys })
  }

  /** Returns the agents of the machine with this `hostKey`. A machine may have one in each env. */
  named(key: string): RunningAgent[] {
    return [...this.#candidates(key)].filter((agent) => agent.key === key)
  }

  /** Yields the agents that report an IP address. With a container bridge, these may be all agents. */
  *at(ip: string): Iterable<RunningAgent> {
    for (const agent of this.#candidates(ip)) if (agent.all.includes(ip)) yield agent
  }

  /** Yields the agents that have registered from an IP address. */
  *callingFrom(ip: string): Iterable<RunningAgent> {
    const key = `from ${ip}`
    for (const agent of this.#candidates(key)) if (sourceKeyOf(agent) === key) yield agent
  }

  /** Returns Rollcall's own agent on a machine, whose name may lack or add a domain. */
  ownAgentOn(hostname: string): RunningAgent | undefined {
    for (const agent of this.#candidates(firstLabelOf(hostname))) {
      const { content } = agent.instance.record
      if (content.tags.includes('agent') && isSameHostName(content.hostname, hostname)) return agent
    }
    return undefined
  }

  addressesOf(hostname: string): readonly string[] {
    return this.ownAgentOn(hostname)?.all ?? []
  }

  bridgesOf(hostname: string): readonly Bridge[] {
    return this.ownAgentOn(hostname)?.bridges ?? []
  }

  isOutsideContainer(hostname: string): boolean {
    const content = this.ownAgentOn(hostname)?.instance.record.content
    return content?.metadata[CONTAINER_METADATA_KEY] === 'false'
  }

  /** Whether an address is that of a host-only bridge, or several machines report it. */
  isShared(ip: string): boolean {
    let first: string | undefined
    for (const { key, bridges } of this.at(ip)) {
      first ??= key
      if (key !== first || bridges.some((bridge) => bridge.ip === ip)) return true
    }
    return false
  }

  *#candidates(key: string): Iterable<RunningAgent> {
    for (const entry of this.#entries.get(key)) {
      const indexed = this.#indexed.get(entry)
      if (indexed) yield indexed.agent
    }
  }
}

function sourceKeyOf({ instance }: RunningAgent): string {
  return `from ${sourceOf(instance.record.content)}`
}
