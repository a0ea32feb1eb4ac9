/**
 * The API calls for Sentinel applications, which the browser SDK lacks.
 *
 * @module
 */

import { RegistryError } from '@rollcall/client/browser'
import {
  API_BASE,
  HEADERS,
  type Problem,
  type SentinelActivity,
  type SentinelAdoptBody,
  type SentinelAdoption,
  type SentinelApp,
  type SentinelAppList,
  type SentinelHeldRules,
  type SentinelHistory,
  type SentinelMetrics,
  type SentinelRemoval,
  type SentinelResources,
  type SentinelRule,
  type SentinelRules,
  type SentinelRulesHistory,
} from '@rollcall/protocol'
import type { Attempt } from '../model/attempts.ts'
import { UNCONFIRMED } from '../model/page-terms.ts'
import { currentToken, SERVER } from './connection.ts'

export type ListedApp = SentinelAppList['apps'][number]
export type RulesAt = Pick<SentinelRules, 'app' | 'kind'>
/** Query parameters. Parameters with an empty value are not sent. */
type Query = Readonly<Record<string, string | number>>
type Content = Partial<Attempt> & { readonly body?: object }

const TIMEOUT_MS = 15_000

export async function* everyApp(search: string): AsyncGenerator<ListedApp, void, undefined> {
  for (let cursor: string | null = ''; cursor !== null;) {
    const page: SentinelAppList = await send('GET', queryOf({ search, cursor }))
    yield* page.apps
    cursor = page.next
  }
}

export function readApp(app: string): Promise<SentinelApp> {
  return send('GET', appPath(app))
}

export function readResources(app: string, query: Query): Promise<SentinelResources> {
  return send('GET', `${appPath(app)}/resources${queryOf(query)}`)
}

export function readActivity(app: string, query: Query): Promise<SentinelActivity> {
  return send('GET', `${appPath(app)}/activity${queryOf(query)}`)
}

export function readMetrics(app: string, query: Query): Promise<SentinelMetrics> {
  return send('GET', `${appPath(app)}/metrics${queryOf(query)}`)
}

export function readKeptMetrics(app: string, query: Query): Promise<SentinelHistory> {
  return send('GET', `${appPath(app)}/metrics/history${queryOf(query)}`)
}

export function readRules(at: RulesAt): Promise<SentinelRules> {
  return send('GET', rulesPath(at))
}

/**
 * Reads the rules linearizably, in preparation for a write. A normal read uses this node's view of
 * the catalog, which may lag.
 */
export function readLatest(at: RulesAt): Promise<SentinelRules> {
  return send('GET', rulesPath(at) + queryOf({ consistency: 'linearizable' }))
}

export function readHeld(at: RulesAt): Promise<SentinelHeldRules> {
  return send('GET', `${rulesPath(at)}/held`)
}

export function readHistory(at: RulesAt): Promise<SentinelRulesHistory> {
  return send('GET', `${rulesPath(at)}/history`)
}

/**
 * Replaces the rules. Like `deleteRules` and `rollBackRules`, it succeeds only if the stored rules
 * still have the revision of `base`.
 */
export function putRules(
  base: SentinelRules,
  rules: readonly SentinelRule[],
  attempt: Attempt,
): Promise<SentinelRules> {
  return send('PUT', rulesPath(base), { body: { rules, ifRevision: base.revision }, ...attempt })
}

export function deleteRules(base: SentinelRules, attempt: Attempt): Promise<unknown> {
  return send('DELETE', rulesPath(base) + queryOf({ ifRevision: base.revision }), attempt)
}

export function rollBackRules(
  base: SentinelRules,
  revision: number,
  attempt: Attempt,
): Promise<SentinelRules> {
  const body = { revision, ifRevision: base.revision }
  return send('POST', `${rulesPath(base)}/rollback`, { body, ...attempt })
}

export function adoptRules(app: string, body: SentinelAdoptBody): Promise<SentinelAdoption> {
  return send('POST', `${appPath(app)}/adopt`, { body })
}

export function removeMachine(app: string, machine: string): Promise<SentinelRemoval> {
  return send('DELETE', `${appPath(app)}/machines/${encodeURIComponent(machine)}`)
}

export function removeUnhealthy(app: string): Promise<SentinelRemoval> {
  return send('DELETE', `${appPath(app)}/unhealthy-machines`)
}

function appPath(app: string): string {
  return `/${encodeURIComponent(app)}`
}

function rulesPath({ app, kind }: RulesAt): string {
  return `${appPath(app)}/rules/${kind}`
}

function queryOf(query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== '')
  return `?${new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString()}`
}

/** Throws `RegistryError`, as the SDK does. */
async function send<Answer>(method: string, path: string, content: Content = {}): Promise<Answer> {
  const { body, idempotencyKey } = content
  const token = await currentToken()
  const response = await fetch(`${SERVER}${API_BASE}/sentinel/apps${path}`, {
    method,
    cache: 'no-store',
    signal: AbortSignal.timeout(TIMEOUT_MS),
    headers: {
      ...(token !== undefined && { authorization: `Bearer ${token}` }),
      ...(idempotencyKey !== undefined && { [HEADERS.idempotencyKey]: idempotencyKey }),
      ...(body && { 'content-type': 'application/json' }),
    },
    body: body ? JSON.stringify(body) : null,
  }).catch(() => undefined)
  if (response?.status === 204) return undefined as Answer
  const answer: unknown = await response?.json().catch(() => undefined)
  if (response?.ok && answer) return answer as Answer
  const { code, detail, details = {} } = (answer ?? {}) as Partial<Problem>
  if (code && detail)
    throw new RegistryError(code, detail, { details: details as RegistryError['details'] })
  if (method === 'GET') throw new RegistryError('unavailable', 'The node does not answer.')
  throw new RegistryError('outcome_unknown', UNCONFIRMED)
}
