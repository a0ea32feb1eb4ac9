/**
 * Recognizes the definitions that running programs have registered through Consul's agent API. Such
 * a program registers once, so nothing would repair what a restore does to its definition.
 *
 * @module
 */

import { Type } from 'typebox'
import { Check } from 'typebox/value'
import type { Definition } from './definition-record.ts'

const PREFIX = 'consul '
const Fields = Type.Object({
  id: Type.String(),
  node: Type.String(),
  via: Type.Optional(Type.String()),
})

/**
 * Returns the agent and the id of such a registration as one text, which stays the same when the
 * service changes its name or address. Returns undefined for other definitions.
 */
export function agentRegistrationOf({ foreign = '' }: Definition): string | undefined {
  if (!foreign.startsWith(PREFIX)) return undefined
  try {
    const fields: unknown = JSON.parse(foreign.slice(PREFIX.length))
    if (!Check(Fields, fields) || fields.via === 'catalog') return undefined
    return JSON.stringify([fields.node, fields.id])
  } catch {
    return undefined
  }
}
