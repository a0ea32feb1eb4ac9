/**
 * Turns a registration into a definition, or refuses it.
 *
 * @module
 */

import { isIP } from 'node:net'
import {
  checkLimit,
  endpointOf,
  invalidArgument,
  limitExceeded,
  LIMITS,
  RegistryError,
  shownTarget,
  type RegisterBody,
} from '@rollcall/protocol'
import { Compile, type Validator } from 'typebox/compile'
import { Definition, type CalledCheck, type ReportedCheck } from '../../catalog/index.ts'
import { isLoopbackIp, type CallRule } from '../../security/index.ts'

/**
 * The registration of a persistent instance. The native API offers only the fields of
 * `RegisterBody`.
 */
export interface PersistentBody extends Omit<RegisterBody, 'checks'> {
  /**
   * The checks that the nodes call. Their times and thresholds are clamped to the allowed range.
   */
  readonly checks?: CalledCheck[]
  /**
   * The checks that the instance reports itself. A ttl below the minimum is raised to the minimum.
   */
  readonly reported?: ReportedCheck[]
  readonly foreign?: string
}

/**
 * The limit for `foreign` and the states of checks together. A node of 0.2.0 ignores their size
 * when it puts 1,000 records into one message, and that message must still fit.
 */
const UNCOUNTED_MAX_LENGTH = 7_168
/** The maximum length of the state of one check, excluding its key. */
const STATE_LENGTH = LIMITS.checkOutputMaxLength + 100

let validator: Validator | undefined

export interface DefineContext {
  readonly rule: CallRule
  readonly origin: NonNullable<Definition['origin']>
  /** Looks up a host name. Returns an empty list if the name cannot be resolved at the moment. */
  readonly addressesOf: (name: string) => Promise<readonly string[]>
}

/** Whether a registration has a field that only persistent instances have. */
export function isDefinition({ persistent, checks, removeAfterDownMs }: RegisterBody): boolean {
  return persistent === true || (checks?.length ?? 0) > 0 || removeAfterDownMs !== undefined
}

/**
 * Builds the definition for a registration. Rejects with `invalid_argument` or `limit_exceeded`, or
 * with `forbidden` if a check targets an address that the nodes must not call.
 */
export async function define(body: PersistentBody, context: DefineContext): Promise<Definition> {
  checkFields(body)
  const facts = asStored(body)
  const { checks } = facts
  if (!checks) return facts
  const { rule, origin, addressesOf } = context
  const endpoints = checks.map(({ target }) => ({
    target,
    ...endpointOf(target, facts.addresses[0]),
  }))
  const areLocal = await Promise.all(
    endpoints.map(async ({ target, host, port }) => {
      const addresses = isIP(host) === 0 ? await addressesOf(host) : [host]
      const refusals = addresses.map((address) =>
        callRefusal(rule, { checks, origin }, { address, port }),
      )
      const allowed = addresses.filter((_, at) => refusals[at] === undefined)
      if (allowed.length === 0 && refusals[0] !== undefined)
        throw forbiddenCheck(target, refusals[0])
      return allowed.some((address) => rule.isLocalCall(origin, address))
    }),
  )
  return Object.assign(facts, { origin: asJson(origin), callsLoopback: areLocal.includes(true) })
}

/**
 * Returns the reason why the checks of a definition must not call an address, or undefined if they
 * may. `--call-networks` lets clients probe other machines, but not send them requests that may
 * change something.
 */
export function callRefusal(
  rule: CallRule,
  { checks = [], origin = {} }: Pick<Definition, 'checks' | 'origin'>,
  { address, port }: { readonly address: string; readonly port: number },
): string | undefined {
  const why = rule.refusal({ request: 'registration', origin }, address, port)
  if (why !== undefined || checks.every(isReadOnly) || isLoopbackIp(address)) return why
  if (origin.address !== undefined && rule.originOf(address).address === origin.address) return why
  return `a check has a body or another method than GET, HEAD and OPTIONS, and the registration did not come from ${address}, which --call-networks cannot allow`
}

function isReadOnly({ http: { method = 'GET', body = '' } = {} }: CalledCheck): boolean {
  return body === '' && ['GET', 'HEAD', 'OPTIONS'].includes(method)
}

function checkFields(body: PersistentBody): void {
  const { persistent, removeAfterDownMs, status, foreign = '' } = body
  const checks = [...(body.checks ?? []), ...(body.reported ?? [])]
  const keys = checks.map(({ key }) => key).filter((key) => key !== undefined)
  if (persistent !== true) {
    const message =
      'The nodes check and remove only persistent instances. Set "persistent", or omit "checks" and "removeAfterDownMs".'
    throw invalidArgument(message, { field: 'persistent' })
  }
  checkLimit('checks', LIMITS.checksMax, checks.length)
  if (keys.length > 0 && new Set(keys).size < checks.length) {
    throw invalidArgument('Give each check of an instance its own id.', { field: 'checks' })
  }
  const size = keys.reduce((sum, key) => sum + key.length + STATE_LENGTH, foreign.length)
  if (keys.length > 0 && size > UNCOUNTED_MAX_LENGTH) {
    throw limitExceeded('characters of other fields and checks', UNCOUNTED_MAX_LENGTH, size)
  }
  if (checks.length === 0 && removeAfterDownMs !== undefined) {
    const message =
      'Only a check can mark an instance as down. Add one, or omit "removeAfterDownMs".'
    throw invalidArgument(message, { field: 'removeAfterDownMs' })
  }
  if (checks.length > 0 && (status === 'down' || status === 'out_of_service')) {
    const message = 'The checks decide the status. Omit it, and drain the instance instead.'
    throw invalidArgument(message, { field: 'status' })
  }
}

/**
 * Builds the stored form, and validates it as a restore would. The validation is needed because no
 * schema has checked a body that a front has built.
 */
function asStored(body: PersistentBody): Definition {
  const { checks = [], reported = [], removeAfterDownMs } = body
  const bounded = {
    session: undefined,
    persistent: undefined,
    discovery: undefined,
    removeAfterDownMs: clamp(removeAfterDownMs, LIMITS.checkIntervalMinMs),
    checks: checks.length > 0 ? checks.map(clampCheck) : undefined,
    reported: reported.length > 0 ? reported.map(clampReported) : undefined,
  }
  const definition: unknown = asJson(Object.assign({}, body, bounded))
  validator ??= Compile(Definition)
  if (validator.Check(definition)) return definition as Definition
  const [error] = validator.Errors(definition)
  const field = error?.instancePath.slice(1) ?? ''
  throw invalidArgument(`Correct "${field}" of the registration: it ${error?.message}.`, { field })
}

function clampCheck(check: CalledCheck): object {
  return {
    ...check,
    intervalMs: clamp(check.intervalMs, LIMITS.checkIntervalMinMs, LIMITS.checkIntervalMaxMs),
    timeoutMs: clamp(check.timeoutMs, LIMITS.checkTimeoutMinMs, LIMITS.checkTimeoutMaxMs),
    failures: clamp(check.failures, 1, LIMITS.checkThresholdMax),
    successes: clamp(check.successes, 1, LIMITS.checkThresholdMax),
  }
}

function clampReported(check: ReportedCheck): object {
  const ttlMs = clamp(check.ttlMs, LIMITS.ttlMinMs)
  return ttlMs === check.ttlMs ? check : { ...check, ttlMs }
}

function clamp(
  value: number | undefined,
  min: number,
  max = Number.MAX_SAFE_INTEGER,
): number | undefined {
  return value === undefined ? undefined : Math.min(max, Math.max(min, Math.ceil(value)))
}

/**
 * Drops undefined fields as storing does, so that a repeated registration equals the stored one.
 */
function asJson<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value)) as Value
}

function forbiddenCheck(target: string, why: string): RegistryError {
  const check = shownTarget(target)
  const message = `The nodes do not run the check "${check}": ${why}. Send the registration from the address that is checked, give an address that the nodes allow with --call-networks, or let an agent check it.`
  return new RegistryError('forbidden', message, { details: { check } })
}
