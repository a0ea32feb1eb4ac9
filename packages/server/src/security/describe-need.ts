/**
 * Says in words which right a call needs.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import type { Need } from './rights.ts'

const NOUNS: Readonly<Partial<Record<Area, string>>> = {
  services: 'service',
  keys: 'key',
  namespaces: 'namespace',
  coordination: 'lock, election or group',
  sentinel: 'Sentinel app',
}

/** Completes "may …" or "may not …". */
export function describeNeed({ area, may, name, env, below }: Need): string {
  const noun = NOUNS[area]
  if (noun === undefined) return `${may} in the area ${area}`
  const quoted = JSON.stringify(name)
  const inEnv = env === undefined ? '' : ` in env ${JSON.stringify(env)}`
  if (below === undefined) return `${may} the ${noun} ${quoted}${inEnv}`
  const start = area === 'namespaces' ? ` from ${quoted} down` : ` that starts with ${quoted}`
  return `${may} ${below === 'all' ? 'every' : 'any'} ${noun}${name === '' ? '' : start}${inEnv}`
}
