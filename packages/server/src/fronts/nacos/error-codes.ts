/**
 * The codes that versions 2 and 3 of the Nacos HTTP API give to errors.
 *
 * @module
 */

import type { ErrorCode, RegistryError } from '@rollcall/protocol'
import { Parameters } from './parameters.ts'

export interface ErrorKind {
  readonly code: number
  readonly message: string
  /** Replaces the HTTP status that the error has on other routes. */
  readonly status?: number
}

interface FailedCall {
  readonly method: string
  readonly url: string
  readonly body?: unknown
}

export const INSTANCE_NOT_FOUND: ErrorKind = { code: 21_003, message: 'instance not found' }
const MISSING: ErrorKind = { code: 10_000, message: 'parameter missing' }
const INVALID: ErrorKind = { code: 20_002, message: 'parameter validate error' }
const NO_SERVICE: ErrorKind = { code: 21_008, message: 'service not exist' }
const SERVER_ERROR: ErrorKind = { code: 30_000, message: 'server error' }
const KIND_OF_STATUS: Readonly<Record<number, ErrorKind>> = {
  403: { code: 10_001, message: 'access denied' },
  404: { code: 20_004, message: 'resource not found' },
  409: { code: 20_005, message: 'resource conflict' },
  429: SERVER_ERROR,
}

/** The names in version 3 of the parameters that have no default, by the field that an error names. */
const REQUIRED: ReadonlyMap<unknown, string> = new Map([
  ...['serviceName', 'ip', 'port', 'healthy', 'dataId', 'content'].map(
    (one) => [one, one] as const,
  ),
  ['group', 'groupName'],
])
const KIND_OF_FIELD: ReadonlyMap<unknown, ErrorKind> = new Map([
  ['weight', { code: 21_001, message: 'weight error' }],
  ['metadata', { code: 21_002, message: 'instance metadata error' }],
  ['state', { code: 23_000, message: 'illegal state' }],
])

/** The errors that have a code or a status of their own on one route of version 3. */
const KINDS_OF_ROUTE: Readonly<Record<string, Partial<Record<ErrorCode, ErrorKind>>>> = {
  'PUT /nacos/v3/admin/ns/instance': {
    instance_not_found: { code: 21_004, message: 'instance error', status: 400 },
  },
  'GET /nacos/v3/admin/ns/instance/list': { service_not_found: SERVER_ERROR },
  'GET /nacos/v3/admin/ns/service': { service_not_found: { ...NO_SERVICE, status: 400 } },
}

/** Returns the kind of an error whose usual HTTP status is `status`. */
export function kindOf(failure: RegistryError, status: number, call: FailedCall): ErrorKind {
  const exact = call.url.startsWith('/nacos/v3/') ? kindInV3(failure, call) : undefined
  if (exact) return exact
  if (failure.code === 'service_not_found') return NO_SERVICE
  return KIND_OF_STATUS[status] ?? (status < 500 ? INVALID : SERVER_ERROR)
}

function kindInV3({ code, details }: RegistryError, call: FailedCall): ErrorKind | undefined {
  if (code !== 'invalid_argument') {
    const [path] = call.url.split('?', 1)
    return KINDS_OF_ROUTE[`${call.method} ${path}`]?.[code]
  }
  if ('hasInstances' in details) return { code: 21_009, message: 'service delete failure' }
  const required = REQUIRED.get(details['field'])
  const isMissing = required !== undefined && new Parameters(call).text(required).trim() === ''
  return isMissing ? MISSING : KIND_OF_FIELD.get(details['field'])
}
