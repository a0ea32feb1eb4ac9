/**
 * Remembers whether the `ip` of a machine came from its agent or from a user.
 *
 * The key `a/<hostname>` stores the `ip` that follows the agent, and a row with that value is the agent's.
 * This is a separate key, because a node of an earlier release drops unknown fields whenever it
 * writes a row. An agent may later report the very value that a user has set, so such a row has a
 * mark. The mark is in the row, because a commit of 4,000 rows has no room for further keys.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import type { KeyValue } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import { FAMILY } from '../key-schema.ts'
import { MACHINE } from '../resource-types/known-types.ts'
import type { ResourceTable } from '../resources/resource-table.ts'
import type { DraftRow, RowChange } from '../resources/row-draft.ts'
import type { Reducer } from '../view/reducer.ts'
import { hostnameOf, type HostIndex } from './host-index.ts'

export const AgentRecord = Type.Object({
  /** The hostname as the agent spells it. */
  id: Type.String(),
  /** The `ip` of the rows that follow the agent. If there are none, the agent's addresses. */
  ip: Type.String(),
  /** See `FollowedIp`. */
  formerIp: Type.Optional(Type.String()),
  /** When the agent made the report, in epoch milliseconds. */
  atMs: Type.Number(),
  /** Whether the inventory also had the hostname in another letter case. */
  hasNamesake: Type.Boolean(),
})
export type AgentRecord = Static<typeof AgentRecord>

export interface StoredAgentRecord extends AgentRecord {
  readonly revision: number
}

const PREFIX = `${FAMILY.agent}/`

export function agentKey(hostname: string): string {
  return PREFIX + hostname
}

/** The last report of each machine's agent, by the hostname in the inventory. */
export class AgentTable implements Reducer {
  readonly #records = new Map<string, StoredAgentRecord>()

  put({ key, value, modRevision: revision }: KeyValue): void {
    this.#records.set(key.slice(PREFIX.length), { ...(decodeJson(value) as AgentRecord), revision })
  }

  delete(key: string): void {
    this.#records.delete(key.slice(PREFIX.length))
  }

  get(hostname: string): StoredAgentRecord | undefined {
    return this.#records.get(hostname)
  }

  hostnames(): Iterable<string> {
    return this.#records.keys()
  }

  /** Whether the `ip` of a row came from the agent. */
  isSourceOf(row: DraftRow): boolean {
    return row.isIpFromUser !== true && this.hasIpOf(row)
  }

  /** Whether the `ip` of a row equals the last report, whoever has written it. */
  hasIpOf(row: DraftRow): boolean {
    const { ip } = row.properties
    return ip !== undefined && ip === this.get(hostnameOf(row))?.ip
  }
}

interface MachineTables {
  readonly resources: ResourceTable
  readonly hosts: HostIndex
  readonly agents: AgentTable
}

/**
 * Marks the row of a change if its `ip` is from a user. A value that the row already had keeps its
 * origin, also if the row is moved or renamed. A user who writes the agent's last report returns
 * the value to the agent.
 */
export function withIpOrigin(
  { resources, hosts, agents }: MachineTables,
  change: RowChange,
  { isByUser = false }: { readonly isByUser?: boolean },
): RowChange {
  const { before, after } = change
  const ip = after?.properties['ip']
  if (after?.type !== MACHINE || ip === undefined) return change
  const earlier = before
    ? [before]
    : [...resources.byId(MACHINE, after.id), ...hosts.rows(hostnameOf(after))]
  const source = earlier.find(({ properties }) => properties['ip'] === ip)
  const isIpFromUser = source ? source.isIpFromUser === true : isByUser && !agents.hasIpOf(after)
  return isIpFromUser ? { ...change, after: { ...after, isIpFromUser } } : change
}
