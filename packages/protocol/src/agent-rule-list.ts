/**
 * The resources of the type `agent-rule` that apply to one machine. `agent-rules/` reads them.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Resource } from './resource.ts'

export const AgentRuleList = Type.Object({
  namespaces: Type.Array(Type.String(), {
    description: 'The leaves that contain the machine, or in which it would be placed.',
  }),
  guests: Type.Optional(
    Type.Array(Type.String(), {
      description: 'Those of the leaves whose rules come after all others, whatever their `order`.',
    }),
  ),
  rules: Type.Array(Resource),
  token: Type.String({ description: 'Send it as `after` to get 304 while nothing has changed.' }),
})
export type AgentRuleList = Static<typeof AgentRuleList>
