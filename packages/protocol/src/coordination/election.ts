/**
 * Elections in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { LeaseId, Revision } from '../keys/kv.ts'
import { closedObject, Field, nullable, pageOf } from '../schemas.ts'

const Candidate = Type.String({ minLength: 1, description: '1 to 512 bytes of UTF-8.' })
const Token = Type.Integer({
  ...Revision,
  description: 'The fencing token. Each leader has a greater token than all earlier leaders.',
})
const Value = Field.String(
  'What the leader publishes, such as its address. Up to 1 MiB, in base64.',
)

export const CampaignBody = closedObject({
  candidate: Candidate,
  lease: Type.Integer({
    ...LeaseId,
    description:
      "The candidate's lease. When the lease expires or is revoked, the candidate leaves the election.",
  }),
  valueBase64: Type.Optional(Value),
})

const LEADER = {
  candidate: Type.String(),
  token: Token,
  lease: Type.Integer(),
  since: Field.Integer('When the leader joined the election.'),
}

export const Leader = Type.Object({ ...LEADER, valueBase64: Value })
export type Leader = Static<typeof Leader>

export const CampaignAnswer = Type.Object({
  name: Type.String(),
  candidate: Type.String(),
  leading: Type.Boolean(),
  token: Token,
  position: Field.Integer('How many candidates are ahead; 0 for the leader.'),
  leader: nullable(Leader),
})

export const ProclaimBody = closedObject({ candidate: Candidate, token: Token, valueBase64: Value })

export const ProclaimAnswer = Type.Object({
  token: Token,
  modRevision: Field.Integer('The new `revision` of the election.'),
})

export const ResignBody = closedObject({ candidate: Candidate, token: Token })

export const ElectionView = Type.Object({
  name: Type.String(),
  leader: nullable(Leader, { description: 'Null if there is no candidate.' }),
  queue: Type.Array(Type.Object({ candidate: Type.String(), token: Token }), {
    description: 'All candidates in their order, the leader first.',
  }),
  revision: Field.Integer(
    'Changes whenever the leader or its value changes; 0 if there is no candidate.',
  ),
})
export type ElectionView = Static<typeof ElectionView>

export const ElectionSummary = Type.Object({
  name: Type.String(),
  leader: Type.Object(LEADER),
  candidates: Field.Integer('The number of candidates, including the leader.'),
})
export type ElectionSummary = Static<typeof ElectionSummary>

export const ElectionList = pageOf({ elections: Type.Array(ElectionSummary) })
export type ElectionList = Static<typeof ElectionList>
