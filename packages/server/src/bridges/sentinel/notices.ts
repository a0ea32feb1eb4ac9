/**
 * Describes why the stored rules of an application may not work as written, although its machines
 * have them. Pure.
 *
 * @module
 */

import {
  countText,
  isLoopback,
  isObject,
  SENTINEL_RULE_KINDS,
  shellWord,
  shownName,
  type SentinelNotice,
  type SentinelRule,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import { appendTo } from '@rollcall/runtime'
import type { SentinelMachine } from './machine.ts'
import type { Observations } from './recipient.ts'
import type { RuleList } from './rule-formats.ts'
import {
  asksTokenServer,
  CLUSTER_KINDS,
  flowIdOf,
  limitTextOf,
  type ClusterKind,
} from './token-role.ts'

/** A healthy machine, with what its calling node has seen. */
type ObservedMachine = Pick<SentinelMachine, 'id' | 'ip' | 'hostname'> & Observations

export interface NoticeFacts {
  readonly app: string
  /** Returns undefined for a kind that is not stored. */
  readonly rulesOf: (kind: SentinelRuleKind) => RuleList | undefined
  readonly machines: readonly ObservedMachine[]
}

type Sentence = Omit<SentinelNotice, 'kind'>

interface ClusterRules {
  readonly kind: ClusterKind
  readonly rules: RuleList
}

/** Limits the size of the answer, in case each machine names a different token server. */
const SERVERS_MAX = 5
const SHOWN_MAX = 60
const NOT_SENT =
  "Rollcall sends no rules to a token server; load them from the server's data source."

export function noticesOf(facts: NoticeFacts): SentinelNotice[] {
  const conflicts = SENTINEL_RULE_KINDS.flatMap((kind) =>
    conflictOf(kind, facts).map((sentence) => ({ kind, ...sentence })),
  )
  const ofTokens = CLUSTER_KINDS.flatMap((kind) => {
    const rules = facts.rulesOf(kind)?.filter((rule) => asksTokenServer(kind, rule)) ?? []
    if (rules.length === 0) return []
    return tokenSentences({ kind, rules }, facts.machines).map((one) => ({ kind, ...one }))
  })
  return [...conflicts, ...ofTokens]
}

function conflictOf(kind: SentinelRuleKind, { app, rulesOf, machines }: NoticeFacts): Sentence[] {
  const times = machines.flatMap(({ overwrittenAtMs }) => overwrittenAtMs?.[kind] ?? [])
  if (times.length === 0 || !rulesOf(kind)) return []
  const last = new Date(times.reduce((a, b) => Math.max(a, b))).toISOString()
  const remove = `rollcall sentinel rules delete ${shellWord(shownName(app))} ${kind}`
  return [
    warning(
      `Rollcall has replaced ${kind} rules from another source on ${countText(times.length, 'machine')}, last at ${last}. If the application has a data source for them, such as a key of Nacos, each change there is undone: remove the data source, or run "${remove}" and give the key a new value. Rules in the application's code also cause this after a restart.`,
    ),
  ]
}

function tokenSentences(all: ClusterRules, machines: readonly ObservedMachine[]): Sentence[] {
  const withRole = (role: string): ObservedMachine[] =>
    machines.filter(({ tokens }) => (tokens?.role ?? 'unknown') === role)
  const [alone, unknown, servers] = [withRole('alone'), withRole('unknown'), withRole('server')]
  const share = (some: readonly unknown[]): string =>
    `${some.length} of ${countText(machines.length, 'machine')}`
  const sentences: Sentence[] = []
  if (alone.length > 0) {
    const lack = `There is no token server for ${subjectOf(all)} on ${share(alone)}`
    sentences.push(warning(`${lack}, so ${fallbackOf(all)}. Rollcall is not a token server.`))
  }
  if (unknown.length > 0 || machines.length === 0) {
    const doubt =
      machines.length === 0 ? 'the machines will have one' : `${share(unknown)} have one`
    sentences.push(
      warning(
        `A token server is needed for ${subjectOf(all)}, and Rollcall does not know whether ${doubt}. Without one, ${fallbackOf(all)}.`,
      ),
    )
  }
  const outside = new Map<string, ObservedMachine[]>()
  for (const machine of machines) {
    const address = outsideServerOf(machine, servers)
    if (address !== undefined) appendTo(outside, address, machine)
  }
  return [
    ...sentences,
    ...servers.slice(0, SERVERS_MAX).flatMap((server) => serverSentences(all, server)),
    ...[...outside].slice(0, SERVERS_MAX).map(([address, clients]) => ({
      level: 'warning' as const,
      message: `The token server at ${address} serves ${share(clients)}. Rollcall has not found it among these machines, and cannot tell whether it has ${subjectOf(all)}. If not, ${fallbackOf(all)}. ${NOT_SENT}`,
    })),
  ]
}

/** Returns the address of a client's token server, unless that is one of `servers`. */
function outsideServerOf(
  { ip, tokens }: ObservedMachine,
  servers: readonly ObservedMachine[],
): string | undefined {
  if (tokens?.role !== 'client') return undefined
  const host = isLoopback(tokens.host) ? ip : tokens.host
  const isKnown = servers.some(
    (server) =>
      server.tokens?.role === 'server' &&
      server.tokens.port === tokens.port &&
      [server.ip, server.hostname].includes(host),
  )
  return isKnown ? undefined : `${tokens.host}:${tokens.port}`
}

function serverSentences({ kind, rules }: ClusterRules, machine: ObservedMachine): Sentence[] {
  const limits = machine.tokens?.role === 'server' ? machine.tokens[kind] : {}
  const limitOf = (rule: SentinelRule): string | undefined => limits[flowIdOf(rule)]
  const server = `The token server on ${machine.id}`
  const lacking = { kind, rules: rules.filter((rule) => limitOf(rule) === undefined) }
  const other = rules.filter((rule) => ![undefined, limitTextOf(rule)].includes(limitOf(rule)))
  const sentences: Sentence[] = []
  if (lacking.rules.length > 0) {
    const lack = `${server} lacks ${subjectOf(lacking)}`
    sentences.push(warning(`${lack}, so ${fallbackOf(lacking)}. ${NOT_SENT}`))
  }
  if (other[0]) {
    const limit = `${limitOf(other[0])} instead of ${limitTextOf(other[0])}`
    const subject = subjectOf({ kind, rules: other })
    sentences.push(warning(`${server} applies another limit to ${subject}: ${limit}. ${NOT_SENT}`))
  }
  const has: Sentence = { level: 'info', message: `${server} has ${subjectOf({ kind, rules })}.` }
  return sentences.length > 0 ? sentences : [has]
}

function subjectOf({ kind, rules }: ClusterRules): string {
  const name = JSON.stringify(String(rules[0]?.['resource']).slice(0, SHOWN_MAX))
  const more = rules.length > 1 ? ` and ${rules.length - 1} more` : ''
  return `the ${kind} rule of ${name}${more} with clusterMode`
}

/** Says what a machine does when it gets no token. The default differs between the kinds. */
function fallbackOf({ kind, rules }: ClusterRules): string {
  const isLocal = ({ clusterConfig: config }: SentinelRule): boolean =>
    isObject(config) && (config['fallbackToLocalWhenFail'] ?? kind === 'flow') === true
  if (rules.every(isLocal)) return 'each machine limits by itself'
  return rules.some(isLocal)
    ? 'each machine limits by itself, or not at all if fallbackToLocalWhenFail is off'
    : 'all calls pass, since fallbackToLocalWhenFail is off'
}

function warning(message: string): Sentence {
  return { level: 'warning', message }
}
