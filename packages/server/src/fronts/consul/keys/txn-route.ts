/**
 * `/v1/txn`, for keys.
 *
 * @module
 */

import { invalidArgument, withFlagsAsText } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { sendPlain, type PlainAnswer, type PlainRequest } from '../../../http/frequent-calls.ts'
import {
  isWriteStep,
  type KeyStep,
  type MarkedKey,
  type StepFailure,
} from '../../../operations/index.ts'
import { decodeBase64 } from '../../shared/base64.ts'
import { acceptsGzip } from '../../shared/answers/gzip.ts'
import { jsonListPieces } from '../../shared/answers/long-text.ts'
import { checkShared } from '../../shared/separate-catalogs.ts'
import { ownAnswer } from '../../shared/answers/shared-body.ts'
import { unsupported } from '../answers.ts'
import { fresh } from './catalog-reads.ts'
import { BodyFields, jsonIn } from '../fields.ts'
import { JSON_TYPE, LEADER_HEADERS } from '../headers.ts'
import { keyJson, NO_BYTES, unsignedOf } from './kv-shapes.ts'
import type { ConsulOptions } from '../options.ts'
import { Query } from '../query.ts'

const SHOWN_MAX_LENGTH = 64
const READ_FIELDS = ',"Index":0,"LastContact":0,"KnownLeader":true,"ConsistencyLevel":""'
const OTHER_KINDS = ['Node', 'Service', 'Check', 'Session', 'Intention']

export function addTxnRoute(api: FastifyInstance, { limits, clock }: ConsulOptions): void {
  const route = { bodyLimit: limits.catalogBodyMaxBytes }
  api.put('/txn', route, async (request, reply) => sendPlain(reply, await run(request, clock)))
}

async function run(request: PlainRequest, clock: Clock): Promise<PlainAnswer> {
  const { catalog } = request.operations
  const query = new Query(request)
  const { body } = request
  const operations = jsonIn(
    Buffer.isBuffer(body) ? Buffer.from(withFlagsAsText(body.toString())) : body,
  )
  if (!Array.isArray(operations)) {
    throw invalidArgument('Failed to parse body: send a list of operations.')
  }
  const steps = operations.map((one, at) => stepOf(new BodyFields(one, `[${at}]`)))
  if (steps.some(({ kind }) => kind === 'acquire')) checkShared(request.operations)
  const isRead = !steps.some(isWriteStep)
  if (isRead) await fresh(catalog, query)
  const { failures, results } = await catalog.marked.apply(steps)
  const errors = failures.map((one) => ({ OpIndex: one.at, What: whatOf(one, steps[one.at]) }))
  const headers = { 'content-type': JSON_TYPE, ...(isRead && LEADER_HEADERS) }
  const end = `${isRead ? READ_FIELDS : ''}}`
  if (errors.length > 0) {
    return {
      status: 409,
      headers,
      body: `{"Results":null,"Errors":${JSON.stringify(errors)}${end}`,
    }
  }
  const encode = (entry: MarkedKey): string => `{"KV":${keyJson(entry)}}`
  const texts = jsonListPieces(shownKeys(results, steps), encode, [
    '{"Results":[',
    `],"Errors":null${end}`,
  ])
  return ownAnswer({ clock, takesGzip: acceptsGzip(request) }, { status: 200, headers }, texts)
}

function* shownKeys(
  results: readonly Iterable<MarkedKey>[],
  steps: readonly KeyStep[],
): Generator<MarkedKey, void> {
  for (const [at, found] of results.entries()) {
    const hasValues = steps[at]?.kind === 'get' || steps[at]?.kind === 'list'
    for (const entry of found) yield hasValues ? entry : { ...entry, value: NO_BYTES }
  }
}

function stepOf(operation: BodyFields): KeyStep {
  const other = OTHER_KINDS.find((kind) => operation.raw(kind) !== undefined)
  if (other) throw unsupported(`"${other}" in a transaction`, 'use the route of that operation')
  const fields = operation.object('KV')
  if (!fields) throw invalidArgument('Each operation of a transaction needs the field "KV".')
  if (!['', 'default'].includes(fields.text('Namespace') || (fields.text('Partition') ?? ''))) {
    throw unsupported("Consul's namespaces and partitions", 'omit them')
  }
  const key = fields.text('Key') ?? ''
  const session = fields.text('Session') ?? ''
  const value = decodeBase64(fields.text('Value') ?? '', 'Value')
  const flags = numberIn(fields, 'Flags')
  // The Go client sends `"Flags": 0` in every operation whose caller has set no flags.
  const content = { key, value, flags: flags === '0' ? undefined : flags }
  const index = Number(numberIn(fields, 'Index'))
  const steps = new Map<string, KeyStep>([
    ['set', { kind: 'put', ...content }],
    ['cas', { kind: 'put', ...content, ifRevision: index }],
    ['lock', { kind: 'acquire', ...content, session }],
    ['unlock', { kind: 'release', ...content, session }],
    ['get', { kind: 'get', key }],
    ['get-tree', { kind: 'list', key }],
    ['check-index', { kind: 'checkRevision', key, revision: index }],
    ['check-session', { kind: 'checkHolder', key, session: session || undefined }],
    ['check-not-exists', { kind: 'checkAbsent', key }],
    ['delete', { kind: 'delete', key }],
    ['delete-cas', { kind: 'delete', key, ifRevision: index }],
    ['delete-tree', { kind: 'deletePrefix', key }],
  ])
  const verb = fields.text('Verb') ?? ''
  const step = steps.get(verb)
  if (step) return step
  const shown = JSON.stringify(verb.slice(0, SHOWN_MAX_LENGTH))
  throw unsupported(`the verb ${shown}`, `use one of ${[...steps.keys()].join(', ')}`)
}

function numberIn(fields: BodyFields, name: string): string {
  const value = fields.raw(name) ?? 0
  const isNumber = typeof value === 'number' || typeof value === 'string'
  return unsignedOf(name, isNumber ? String(value) : '')
}

/** Describes a failed step in Consul's own words, since clients match these texts. */
function whatOf({ reason, found }: StepFailure, step: KeyStep | undefined): string {
  const key = JSON.stringify(step?.key)
  const session = JSON.stringify((step && 'session' in step && step.session) || '')
  switch (step?.kind) {
    case 'put':
    case 'delete':
      return `failed to ${step.kind === 'put' ? 'set' : 'delete'} key ${key}, index is stale`
    case 'acquire':
      if (reason === 'delayed') return `failed to lock key ${key} due to lock delay`
      if (reason === 'session') return `invalid session ${session}`
      return `failed to lock key ${key}, lock is already held`
    case 'release':
      return `failed to unlock key ${key}, lock isn't held, or is held by another session`
    case 'checkRevision':
      if (!found) return `failed to check index, key ${key} doesn't exist`
      return `failed index check for key ${key}, current modify index ${found.modRevision < 0 ? 'of this transaction' : found.modRevision} != ${step.revision}`
    case 'checkHolder':
      if (!found) return `failed to check session, key ${key} doesn't exist`
      return `failed session check for key ${key}, current session "${found.holder ?? ''}" != ${session}`
    case 'checkAbsent':
    case 'get':
    case 'list':
    case 'deletePrefix':
    case undefined:
      break
  }
  return found ? `key ${key} exists` : `key ${key} doesn't exist`
}
