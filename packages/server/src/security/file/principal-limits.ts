/**
 * The `limits` of a principal in the access file, and the errors for a call that exceeds them.
 *
 * @module
 */

import {
  byteCountOf,
  LIMIT_NAMES,
  RegistryError,
  type ErrorCode,
  type LimitName,
  type ShareName,
} from '@rollcall/protocol'
import type { Item, YamlReader } from '@rollcall/protocol/yaml'

export type PrincipalLimits = { readonly [Name in LimitName]?: number }

/** The limit that a call would exceed. */
export interface Excess {
  readonly principal: string
  readonly what: LimitName | ShareName
  readonly limit: number
  /** Whether `limit` is the principal's share of a node-wide limit. */
  readonly isShare?: boolean
  /** For a limit on a size: the usage including this call. */
  readonly actual?: number
  /**
   * Present only for limits at which waiting helps. The value is a whole number of seconds,
   * expressed in milliseconds, since `Retry-After` has whole seconds.
   */
  readonly retryAfterMs?: number
}

interface LimitSyntax {
  readonly parse: (text: string) => number | undefined
  readonly form: string
}

const SYNTAX: Readonly<Record<LimitName, LimitSyntax>> = {
  instances: { parse: countIn, form: 'a whole number' },
  keyBytes: {
    parse: byteCountOf,
    form: 'a whole number of bytes, KiB, MiB or GiB, such as 100MiB',
  },
  writesPerSecond: {
    parse: (text) => (countIn(text) === 0 ? undefined : countIn(text)),
    form: 'a whole number above 0',
  },
  watchers: { parse: countIn, form: 'a whole number' },
}

const REMEDIES: Readonly<Record<Excess['what'], string>> = {
  instances: 'cancel instances of the services that it may write',
  keyBytes: 'delete keys that it may write',
  writesPerSecond: 'retry later',
  watchers: 'end other watches and long polls',
  persistentInstances: 'cancel persistent instances of the services that it may write',
  sessions: 'end sessions that it no longer needs',
  leases: 'revoke leases that it no longer needs',
  groups: 'delete worker groups that it may write',
  shards: 'delete or shrink worker groups that it may write',
  coordinationBytes:
    'release locks, resign from elections or delete worker groups that it may write',
  resourceBytes: 'delete resources or namespaces that it may write',
  sentinelApps: 'remove the rules of applications that it may write',
  sentinelBytes: 'remove rules of the applications that it may write',
  searches: 'wait for the answers to its other searches',
}

/** The error codes of the limits at which a retry helps. All other limits give `limit_exceeded`. */
const CODES: Readonly<Partial<Record<Excess['what'], ErrorCode>>> = {
  writesPerSecond: 'rate_limited',
  watchers: 'too_many_watchers',
  searches: 'rate_limited',
}

/** Returns undefined for a principal without limits. */
export function readLimits(yaml: YamlReader, item: Item): PrincipalLimits | undefined {
  const fields = yaml.fields(item, '"limits"', LIMIT_NAMES)
  const entries = LIMIT_NAMES.filter((name) => !fields[name].isMissing).map((name) => {
    const { parse, form } = SYNTAX[name]
    return [name, yaml.text(fields[name], parse, `"${name}" must be ${form}`) ?? 0] as const
  })
  return entries.length > 0 ? Object.fromEntries(entries) : undefined
}

/**
 * Returns the refusal of a call. Its message omits the current use, so that the log can count
 * repetitions.
 */
export function overLimit(excess: Excess): RegistryError {
  const { principal, what, limit, isShare } = excess
  const start = `This request would take the principal "${principal}" over its`
  const message = isShare
    ? `${start} share of "${what}", which keeps room on the node for others; ${REMEDIES[what]}.`
    : `${start} limit "${what}: ${limit}"; ${REMEDIES[what]}, or ask an operator to raise the limit in the access file.`
  return new RegistryError(CODES[what] ?? 'limit_exceeded', message, { details: { ...excess } })
}

/** Whether an error is about the limit of a principal, and not about a limit of the node. */
export function isOverLimit(error: unknown): boolean {
  if (!(error instanceof RegistryError)) return false
  return 'principal' in error.details && 'limit' in error.details
}

function countIn(text: string): number | undefined {
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined
}
