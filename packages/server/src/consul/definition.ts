/**
 * Turns a registration with its checks into the definition of a persistent instance, and back. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { isLoopback, LIMITS, HOST_NAME, type CheckStatus } from '@rollcall/protocol'
import type { CalledCheck, ReportedCheck } from '../catalog/index.ts'
import type { PersistentBody } from '../bridges/index.ts'
import { NODE_CHECKS } from './maintenance.ts'
import { addressIn, foreignOf, isNode, type KeptCheck, type Registration } from './registration.ts'

export type ServiceFacts = Pick<PersistentBody, 'tags' | 'metadata' | 'weight'>

/** A check that a registration requests. Either `called` or `reported` is set. */
export interface WantedCheck {
  readonly kept: KeptCheck
  readonly called?: CalledCheck | undefined
  readonly reported?: ReportedCheck | undefined
  /** The result that the registration itself states. */
  readonly result?: { readonly status: CheckStatus; readonly note: string }
}

/**
 * The `serfHealth` check of a Consul node. Rollcall's nodes report it themselves; see
 * `liveness.ts`.
 */
const MACHINE_CHECK: ReportedCheck = { key: NODE_CHECKS.alive, firstStatus: 'passing' }

export function definitionOf(
  facts: ServiceFacts,
  { checks: _checks, ...registration }: Registration,
  checks: readonly WantedCheck[],
): PersistentBody {
  const kept = checks.map((check) => check.kept)
  // As in Consul, no check removes a node.
  const removals = isNode(registration)
    ? []
    : kept.map((one) => one.removeAfterMs).filter((ms) => ms !== undefined)
  const { port, node, via, machine } = registration
  const host = addressIn(registration).replace(/^\[(.*)\]$/, '$1')
  const inUrl = isIP(host) === 6 && !host.includes('%') ? `[${host}]` : host
  const isHost = (inUrl !== host || HOST_NAME.test(host)) && host.length <= LIMITS.hostnameMaxLength
  const authority = `${inUrl}:${port}`
  // A loopback address is offered only on the machine that has this host name.
  const hostname = isLoopback(host) && via === undefined ? node : host
  return {
    persistent: true,
    tags: facts.tags ?? [],
    metadata: facts.metadata ?? {},
    weight: facts.weight ?? 1,
    addresses: isHost && port ? [`${schemeOf(facts, checks, authority)}://${authority}`] : [],
    ...(isHost && { hostname }),
    checks: checks.map(({ called }) => called).filter((check) => check !== undefined),
    reported: [
      ...checks.map(({ reported }) => reported).filter((check) => check !== undefined),
      ...(machine === undefined ? [] : [MACHINE_CHECK]),
    ],
    ...(removals.length > 0 && { removeAfterDownMs: Math.min(...removals) }),
    foreign: foreignOf(
      kept.length > 0 ? Object.assign(registration, { checks: kept }) : registration,
    ),
  }
}

/**
 * Infers the URL scheme, which Consul does not record. Spring sets the metadata `secure`, and a
 * check of the same port reveals the protocol.
 */
function schemeOf(
  { metadata }: ServiceFacts,
  checks: readonly WantedCheck[],
  authority: string,
): string {
  if (metadata?.['secure'] === 'true') return 'https'
  const port = authority.slice(authority.lastIndexOf(':'))
  for (const { called } of checks) {
    const [, scheme, checked] = /^(https|grpcs?):\/\/([^/?#]*)/.exec(called?.target ?? '') ?? []
    if (scheme !== undefined && checked?.endsWith(port) === true) return scheme
  }
  return 'http'
}

export function checksIn(
  body: PersistentBody | undefined,
  { checks = [] }: Registration,
): WantedCheck[] {
  const all = checks.map((kept) => ({
    kept,
    called: body?.checks?.find((check) => check.key === kept.id),
    reported: body?.reported?.find((check) => check.key === kept.id),
  }))
  return all.filter(({ called, reported }) => called ?? reported)
}

/**
 * Merges two lists of checks by id. It keeps the order, so that a repeated registration produces
 * the same definition.
 */
export function merged(
  before: readonly WantedCheck[],
  added: readonly WantedCheck[],
): WantedCheck[] {
  const all = [...before, ...added].map((check) => [check.kept.id, check] as const)
  return [...new Map(all).values()]
}
