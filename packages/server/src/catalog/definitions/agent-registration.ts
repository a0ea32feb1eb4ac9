/**
 * Recognizes the definitions that running programs have registered through Consul's agent API. Such
 * a program registers once, so nothing would repair what a restore does to its definition.
 *
 * @module
 */

import { signerOf } from '@rollcall/protocol'
import { Type } from 'typebox'
import { Check } from 'typebox/value'
import type { Definition } from './definition-record.ts'

const PREFIX = 'consul '
const Fields = Type.Object({
  /** The registration of a node has none. */
  id: Type.Optional(Type.String()),
  node: Type.String(),
  via: Type.Optional(Type.String()),
})

export interface AgentRegistration {
  /** The agent and the id as one text, which stays the same when the service changes its name or address. */
  readonly localId: string
  /** Two principals on one machine may use the same id. Empty if unknown. */
  readonly principal: string
  /** False for the node of the agent, which has the checks that belong to no service. */
  readonly isService: boolean
}

/** Returns undefined for other definitions. */
export function agentRegistrationOf(definition: Definition): AgentRegistration | undefined {
  const { foreign = '', registrant = '' } = definition
  if (!foreign.startsWith(PREFIX)) return undefined
  try {
    const fields: unknown = JSON.parse(foreign.slice(PREFIX.length))
    if (!Check(Fields, fields) || fields.via === 'catalog') return undefined
    const [, signature = ''] = registrant.split(' ')
    return {
      localId: JSON.stringify([fields.node, fields.id]),
      principal: signerOf(signature).principal,
      isService: fields.id !== undefined,
    }
  } catch {
    return undefined
  }
}
