/**
 * Offers the operations of the table to each caller.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { Caller } from '../security/index.ts'
import { FACT, OPEN, type Offered, type Rule } from './rules.ts'
import { TABLE, type Planes } from './table.ts'

/** What one caller can do. A call throws `unauthenticated` if the caller may not make it. */
export type Operations = Offered<Planes, typeof TABLE>

type Part = Readonly<Record<string, unknown>>
type Method = (...args: readonly unknown[]) => unknown

/** Returns the same operations for the same caller. */
export function createOperations(planes: Planes): (caller: Caller) => Operations {
  return oncePer((caller: Caller) => offer({ ...planes }, TABLE, caller) as Operations)
}

/**
 * Remembers one result for each key. With `Operations` as the key, a front keeps state, such as the
 * topics of watches, that only callers with the same rights share.
 */
export function oncePer<Key extends object, T>(create: (key: Key) => T): (key: Key) => T {
  const known = new WeakMap<Key, T>()
  return (key) => {
    if (!known.has(key)) known.set(key, create(key))
    return known.get(key) as T
  }
}

function offer(part: Part, rules: Part, caller: Caller): Part {
  const offered: Record<string, unknown> = {}
  for (const [name, rule] of Object.entries(rules)) {
    const method = (...args: readonly unknown[]): unknown => (part[name] as Method)(...args)
    if (rule === FACT) {
      // Read on demand: it may change, or be unavailable now.
      Object.defineProperty(offered, name, { enumerable: true, get: () => part[name] })
    } else if (rule === OPEN) offered[name] = method
    else if (typeof part[name] === 'function') {
      offered[name] = decided(method, rule as Rule<unknown[]>, caller)
    } else offered[name] = part[name] && offer(part[name] as Part, rule as Part, caller)
  }
  return offered
}

/** The one place that decides whether a caller may make a call. */
function decided(method: Method, rule: Rule<unknown[]>, { principal, mayAll }: Caller): Method {
  if (mayAll) return method
  return (...args) => {
    const { area, writes } = rule
    const message = `The caller "${principal}" may not ${writes ? 'write' : 'read'} ${area}; send the header "Authorization: Bearer <token>".`
    const details = { principal, area, writes, touches: [rule.touches(...args)].flat() }
    throw new RegistryError('unauthenticated', message, { details })
  }
}
