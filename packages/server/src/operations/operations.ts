/**
 * Offers the operations of the table to a caller.
 *
 * @module
 */

import type { LookUps, OwnLimits, ReadingProtocol } from '../bridges/index.ts'
import type { AuditSubject, Caller, Need, Rights } from '../security/index.ts'
import { recorded } from './audit-lines.ts'
import { decide, demand } from './decide.ts'
import type { Planes } from './planes.ts'
import { OPEN_METHOD, OPEN_PROPERTY, type OfferedOperations, type Row } from './rows.ts'
import { TABLE } from './table.ts'

/**
 * What one caller can do. A call that the caller may not make throws `forbidden`, or
 * `unauthenticated` for an anonymous caller. The parts are getters, so a spread does not copy them.
 */
export type Operations = OfferedOperations<Planes, typeof TABLE> & {
  readonly caller: Caller
  /**
   * Throws unless the caller has all the rights. Call it before the first of several calls that
   * must be allowed together or not at all. `subject` is what the request named, for the audit log.
   */
  readonly demand: (operation: string, needs: Iterable<Need>, subject?: AuditSubject) => void

  /** Notes the caller as a consumer of what it reads. `claim` is the value of `HEADERS.consumer`. */
  readonly lookUps: (protocol: ReadingProtocol, claim?: string) => LookUps
  readonly ownLimits: OwnLimits
}

type Part = Readonly<Record<string, unknown>>
type Method = (...args: readonly unknown[]) => unknown
type Offer = new (caller: Caller) => { readonly caller: Caller }

export function createOperations(planes: Planes): (caller: Caller) => Operations {
  const Offered = offerOf(planes, { part: { ...planes }, rows: TABLE, path: '' })
  define(Offered, 'demand', (caller): Operations['demand'] => (operation, needs, subject) => {
    if (caller.rights.isAll) return
    const linesOf = subject && ((_: unknown, isAllowed: unknown) => (isAllowed ? [] : [subject]))
    recorded({ audit: planes.audit, caller, operation, linesOf }, [], () => {
      for (const need of needs) demand(caller, need)
      return true
    })
  })
  define(
    Offered,
    'lookUps',
    (caller): Operations['lookUps'] =>
      (protocol, claim) =>
        planes.consumers.lookUpsOf({ caller, protocol, claim }),
  )
  define(Offered, 'ownLimits', (caller) => planes.limits.of(caller))
  return (caller) => new Offered(caller) as Operations
}

/**
 * Wraps `create` so that callers with the same rights share one result, such as the topics of their
 * watches.
 */
export function oncePerRights<T>(
  create: (operations: Operations) => T,
): (operations: Operations) => T {
  const known = new WeakMap<Rights, T>()
  return (operations) => {
    const { rights } = operations.caller
    if (!known.has(rights)) known.set(rights, create(operations))
    return known.get(rights) as T
  }
}

interface Branch {
  readonly part: Part
  readonly rows: Part
  readonly path: string
}

/**
 * Builds a class that offers one part of the table. Each request gets its own operations, and with
 * a class that costs only one small object for each part.
 */
function offerOf(planes: Planes, { part, rows, path }: Branch): Offer {
  class Offered {
    readonly caller: Caller

    constructor(caller: Caller) {
      this.caller = caller
    }
  }
  for (const [name, entry] of Object.entries(rows)) {
    const operation = path + name
    const method: Method = (...args) => (part[name] as Method)(...args)
    if (entry === OPEN_PROPERTY) define(Offered, name, () => part[name])
    else if (entry === OPEN_METHOD) define(Offered, name, () => method)
    else if (typeof part[name] === 'function') {
      const row = entry as Row<readonly unknown[]>
      define(Offered, name, methodOf(planes, { operation, row, method }))
    } else if (part[name] !== undefined) {
      const Inner = offerOf(planes, {
        part: part[name] as Part,
        rows: entry as Part,
        path: `${operation}.`,
      })
      define(Offered, name, (caller) => new Inner(caller))
    }
  }
  return Offered
}

interface BoundRow {
  readonly operation: string
  readonly row: Row<readonly unknown[]>
  readonly method: Method
}

/**
 * Binds a row to a caller. If the caller has all rights and no limits, and the call needs no audit
 * line or signature, the result is the plane's own method.
 */
function methodOf(planes: Planes, bound: BoundRow): (caller: Caller) => Method {
  const { operation, row, method } = bound
  const { audit } = planes
  const linesOf = audit.hasLog ? row.audit : undefined
  const signedAt: number | undefined = row.signedArgIndex
  return (caller) => {
    const { isAll } = caller.rights
    // While memory is full, the calls of principals without limits are charged too.
    const accounts =
      row.cost &&
      (planes.limits.accountsOf(caller) ?? (planes.memory.refuses('data') ? [] : undefined))
    const isFree = isAll && !accounts
    if (isFree && !linesOf && signedAt === undefined) return method
    return (...given) => {
      const args =
        signedAt === undefined
          ? given
          : signed(given, signedAt, signatureFor(caller, operation, audit))
      const call = { planes, audit, caller, operation, row, method, linesOf, accounts }
      return recorded(call, args, () => (isFree ? method(...args) : decide(call, args)))
    }
  }
}

/**
 * Returns the fields that record who made a call. For the bearer of a JWT, instances store
 * principal and subject as one name, and the catalog stores them as two fields.
 */
function signatureFor(caller: Caller, operation: string, audit: Planes['audit']): object {
  const { principal, subject, address } = caller
  if (!subject) return { principal: audit.hasPrincipals ? principal : undefined, address }
  if (!operation.startsWith('catalog.')) return { principal: subject.signature, address }
  const { id, user } = subject
  return { principal, bearer: { subject: id, ...(user !== undefined && { user }) }, address }
}

function signed(given: readonly unknown[], at: number, signature: object): unknown[] {
  const args = [...given]
  // In Node 20, a spread that is followed by new fields is over ten times slower than this.
  args[at] = Object.assign({}, given[at], signature)
  return args
}

function define(offer: Offer, name: string, valueFor: (caller: Caller) => unknown): void {
  Object.defineProperty(offer.prototype, name, {
    get(this: InstanceType<Offer>) {
      return valueFor(this.caller)
    },
  })
}
