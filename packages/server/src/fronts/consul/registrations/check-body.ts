/**
 * Reads the checks of a request, and converts them to the checks of a definition. The module does
 * no I/O.
 *
 * @module
 */

import { CHECK_STATUSES, invalidArgument, isObject, type CheckStatus } from '@rollcall/protocol'
import type { KeptCheck, WantedCheck } from '../../../consul/index.ts'
import type { CalledCheck } from '../../../operations/index.ts'
import { unsupported } from '../answers.ts'
import type { BodyFields } from '../fields.ts'

const KINDS = 'use an HTTP, TCP, gRPC or TTL check'
const LACKING: readonly (readonly [string, readonly string[]])[] = [
  ['Docker checks', ['DockerContainerID']],
  ['script checks', ['Args', 'ScriptArgs', 'Script']],
  ['alias checks', ['AliasNode', 'AliasService']],
  ['UDP checks', ['UDP']],
  ['H2PING checks', ['H2PING']],
  ['checks of system services', ['OSService']],
  ['TCP checks with TLS', ['TCPUseTLS']],
]
/**
 * Fields that are accepted and ignored: options of the unsupported kinds above, and a limit on the
 * output, which Rollcall keeps shorter anyway.
 */
const WITHOUT_EFFECT = ['Shell', 'H2PingUseTLS', 'OutputMaxSize']
const TIMEOUT_MS = 10_000
const REMOVE_AFTER_MIN_MS = 60_000
const TOO_MANY_REQUESTS = 429
const EMPTY_DEPTH_MAX = 4

/**
 * Whether a value is unset, or contains only unset values. Clients send the zero value for each
 * field that is not set.
 */
export function isEmpty(value: unknown, depth: number = 0): boolean {
  if (typeof value !== 'object' || value === null) return !value
  return depth < EMPTY_DEPTH_MAX && Object.values(value).every((part) => isEmpty(part, depth + 1))
}

/** Returns undefined for a text that is missing or empty. */
export function textIn(fields: BodyFields, name: string): string | undefined {
  const text = fields.text(name)
  return text === '' ? undefined : text
}

/** Reads a check of the agent API. Returns undefined if it has no setting. Throws `invalid_argument`. */
export function checkIn(fields: BodyFields, defaultId: string): WantedCheck | undefined {
  const id = textIn(fields, 'CheckID') ?? defaultId
  const firstStatus = statusIn(fields)
  const { type, called, removeAfterMs } = settingsIn(fields)
  const ttlMs = fields.durationMs('TTL') ?? 0
  const name = textIn(fields, 'Name')
  const notes = textIn(fields, 'Notes')
  const kept = { id, name, notes, type: type ?? 'ttl', removeAfterMs }
  fields.refuseUnread()
  if (called && ttlMs > 0) throw invalidCheck('Interval and TTL cannot both be specified')
  if (called?.intervalMs === 0) throw invalidCheck('Interval must be > 0 for HTTP, TCP and gRPC')
  const first = firstStatus && { firstStatus }
  if (called) return { kept, called: { ...called, key: id, ...first } }
  if (ttlMs > 0) return { kept, reported: { key: id, ttlMs, ...first } }
  if (isEmpty([name, notes, removeAfterMs, firstStatus])) return undefined
  throw invalidCheck('TTL must be > 0 for TTL checks, or set HTTP, TCP or GRPC')
}

/** Reads a check of `catalog/register`. The nodes run its `Definition`, if it has one. */
export function catalogCheckIn(fields: BodyFields): WantedCheck {
  const name = textIn(fields, 'Name')
  const id = textIn(fields, 'CheckID') ?? name
  if (id === undefined) throw invalidCheck('give it a CheckID or a Name')
  const firstStatus = statusIn(fields) ?? 'critical'
  const definition = fields.object('Definition')
  const { type, called, removeAfterMs } = definition ? settingsIn(definition) : NO_SETTINGS
  const kept = { id, name: name ?? '', notes: textIn(fields, 'Notes'), type, removeAfterMs }
  if (!called) {
    const result = { status: firstStatus, note: fields.text('Output') ?? '' }
    return { kept, reported: { key: id, firstStatus }, result }
  }
  const { intervalMs, ...others } = called
  return { kept, called: { ...others, ...(intervalMs && { intervalMs }), key: id, firstStatus } }
}

export function statusIn(fields: BodyFields): CheckStatus | undefined {
  const text = textIn(fields, 'Status')
  const status = CHECK_STATUSES.find((known) => known === text)
  if (text === undefined || status) return status
  throw invalidArgument('Invalid check status; use passing, warning or critical.')
}

export function invalidCheck(why: string): Error {
  return invalidArgument(`Invalid check: ${why}.`, { field: 'Check' })
}

interface Settings {
  readonly type?: KeptCheck['type']
  readonly called?: CalledCheck
  readonly removeAfterMs?: number | undefined
}

const NO_SETTINGS: Settings = {}

function settingsIn(fields: BodyFields): Settings {
  for (const [feature, names] of LACKING) {
    if (!names.every((name) => isEmpty(fields.raw(name)))) throw unsupported(feature, KINDS)
  }
  for (const name of WITHOUT_EFFECT) fields.raw(name)
  const afterMs = fields.durationMs('DeregisterCriticalServiceAfter') ?? 0
  const removeAfterMs = afterMs === 0 ? undefined : Math.max(afterMs, REMOVE_AFTER_MIN_MS)
  const options = optionsIn(fields)
  const http = httpIn(fields)
  const target = targetIn(fields)
  if (!target) return { removeAfterMs }
  const called = { ...options, target: target.url, ...(target.type === 'http' && { http }) }
  return { type: target.type, called, removeAfterMs }
}

function targetIn(fields: BodyFields): { type: 'http' | 'tcp' | 'grpc'; url: string } | undefined {
  const [http, tcp, grpc] = ['HTTP', 'TCP', 'GRPC'].map((name) => textIn(fields, name))
  const scheme = fields.flag('GRPCUseTLS') === true ? 'grpcs' : 'grpc'
  if ([http, tcp, grpc].filter(Boolean).length > 1) {
    throw invalidCheck('set only one of HTTP, TCP and GRPC')
  }
  // Go treats an address without a host, such as `:8080`, as an address on the local machine.
  const withHost = (address: string): string => address.replace(/^(?=:\d)/, 'localhost')
  if (tcp !== undefined) return { type: 'tcp', url: `tcp://${withHost(tcp)}` }
  if (grpc !== undefined) return { type: 'grpc', url: `${scheme}://${withHost(grpc)}` }
  if (http === undefined) return undefined
  if (!/^https?:\/\//i.test(http)) throw invalidCheck('HTTP must start with http:// or https://')
  return { type: 'http', url: http.replace(/^\w+/, (name) => name.toLowerCase()) }
}

function optionsIn(fields: BodyFields): Omit<CalledCheck, 'target'> {
  const failures = Math.max(1, fields.integer('FailuresBeforeCritical') ?? 1)
  if (![0, failures].includes(fields.integer('FailuresBeforeWarning') ?? 0)) {
    throw unsupported('FailuresBeforeWarning', 'omit it')
  }
  const host = textIn(fields, 'TLSServerName')
  const timeoutMs = fields.durationMs('Timeout') ?? 0
  return {
    intervalMs: fields.durationMs('Interval') ?? 0,
    timeoutMs: timeoutMs === 0 ? TIMEOUT_MS : timeoutMs,
    failures,
    successes: Math.max(1, fields.integer('SuccessBeforePassing') ?? 1),
    ...(host !== undefined && { host }),
    ...(fields.flag('TLSSkipVerify') === true && { skipVerify: true }),
  }
}

function httpIn(fields: BodyFields): NonNullable<CalledCheck['http']> {
  const method = textIn(fields, 'Method')
  const body = textIn(fields, 'Body')
  const headers = headersIn(fields.raw('Header') ?? {})
  return {
    ...(method !== undefined && { method }),
    ...(headers.length > 0 && { headers }),
    ...(body !== undefined && { body }),
    warningStatus: TOO_MANY_REQUESTS,
    followsRedirects: fields.flag('DisableRedirects') !== true,
  }
}

function headersIn(header: unknown): [string, string][] {
  const wrong = (): Error => invalidCheck('Header must be an object of lists of strings')
  if (!isObject(header)) throw wrong()
  return Object.entries(header).flatMap(([name, given]: [string, unknown]) => {
    const values = given ?? []
    if (!Array.isArray(values) || values.some((value) => typeof value !== 'string')) throw wrong()
    return values.map((value: string): [string, string] => [name, value])
  })
}
