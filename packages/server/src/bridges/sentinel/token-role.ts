/**
 * Asks a machine for its role in Sentinel's cluster flow control.
 *
 * @module
 */

import { isObject, type SentinelRule, type SentinelRuleKind } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { CalledMachine, MachinePort } from './callers.ts'
import { rulesIn } from './rule-formats.ts'

export const CLUSTER_KINDS = ['flow', 'param'] as const
export type ClusterKind = (typeof CLUSTER_KINDS)[number]

/** The limit of each rule on a token server, as `limitTextOf` formats it, by `flowId`. */
type ServerLimits = Readonly<Record<string, string>>

/** `alone`: the machine is not a token server, and has no connection to one. */
export type TokenRole =
  | { readonly role: 'unknown' | 'alone' }
  | { readonly role: 'client'; readonly host: string; readonly port: number }
  | ({ readonly role: 'server'; readonly port: number } & Record<ClusterKind, ServerLimits>)

type Ask = (command: string) => Promise<string>

const MODES = { notStarted: -1, client: 0, server: 1 }
const CONNECTED = 2
/** Validates the host that a machine reports, since a warning quotes it. */
const HOST = /^[\w.:-]{1,253}$/
const UNKNOWN: TokenRole = { role: 'unknown' }
const ALONE: TokenRole = { role: 'alone' }

/** Whether a client asks a token server about this rule. Sentinel counts threads only locally. */
export function asksTokenServer(kind: SentinelRuleKind, rule: SentinelRule): boolean {
  return rule['clusterMode'] === true && (kind === 'flow' || rule['grade'] !== 0)
}

export function flowIdOf({ clusterConfig }: SentinelRule): string {
  return String(isObject(clusterConfig) ? clusterConfig['flowId'] : undefined)
}

/** Describes a rule's limit. By default, a token server multiplies it by the number of clients. */
export function limitTextOf({ count, clusterConfig }: SentinelRule): string {
  const isTotal = isObject(clusterConfig) && clusterConfig['thresholdType'] === 1
  return `${Number(count)} for ${isTotal ? 'all machines together' : 'each machine'}`
}

export async function readTokenRole(
  port: Pick<MachinePort, 'call'>,
  machine: CalledMachine,
): Promise<TokenRole> {
  const ask: Ask = async (name) => {
    const result = await port.call(machine, { name })
    return result.outcome === 'answered' ? result.text : ''
  }
  const { mode } = objectIn(await ask('getClusterMode'))
  if (mode === MODES.client) return readClient(ask)
  if (mode === MODES.server) return readServer(ask)
  return mode === MODES.notStarted ? ALONE : UNKNOWN
}

async function readClient(ask: Ask): Promise<TokenRole> {
  const config = objectIn(await ask('cluster/client/fetchConfig'))
  const { clientState, serverHost: host, serverPort: port } = config
  if (typeof clientState !== 'number') return UNKNOWN
  if (clientState !== CONNECTED) return ALONE
  const isValid = typeof host === 'string' && HOST.test(host) && typeof port === 'number'
  return isValid ? { role: 'client', host, port } : UNKNOWN
}

async function readServer(ask: Ask): Promise<TokenRole> {
  const { port } = objectIn(await ask('cluster/server/info'))
  const flow = limitsIn(await ask('cluster/server/flowRules'))
  const param = limitsIn(await ask('cluster/server/paramRules'))
  return typeof port === 'number' && flow && param ? { role: 'server', port, flow, param } : UNKNOWN
}

function limitsIn(text: string): ServerLimits | undefined {
  const limits = rulesIn(text)?.map((rule) => [flowIdOf(rule), limitTextOf(rule)] as const)
  return limits && Object.fromEntries(limits)
}

function objectIn(text: string): Readonly<Record<string, unknown>> {
  const parsed = tryJson(text)
  return isObject(parsed) ? parsed : {}
}
