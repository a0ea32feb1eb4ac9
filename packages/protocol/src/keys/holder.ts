/**
 * Leases and sessions as holders of keys, locks and other things.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, Optional, pageOf } from '../schemas.ts'
import { KeySession } from './kv.ts'

export const HolderKind = Type.Enum(['lease', 'session'])
export type HolderKind = Static<typeof HolderKind>

const Held = Type.Object({
  kind: Type.Enum(['key', 'lock', 'election', 'group'], {
    description:
      '`election`: the holder leads the election. `group`: the holder is a member of the worker group.',
  }),
  name: Type.String(),
})

export const Holder = Type.Object({
  kind: HolderKind,
  id: Field.String('The id, as a string. The id of a lease contains only digits.'),
  name: Field.String('May be empty.'),
  protocol: Field.String('`native`, `raftd` or `consul`.'),
  owner: Optional.String(
    'The principal that owns the holder. Only if the node that created the holder had an access file.',
  ),
  node: Optional.String('Only for a session: the node name that its client gave.'),
  ttlMs: Optional.Integer(
    'The ttl. A session expires when twice this time has passed since its last renewal. Absent if the session has no ttl.',
  ),
  atEnd: Type.Enum(['release', 'delete'], {
    description: "What happens to the holder's keys when the holder ends.",
  }),
  holds: Type.Array(Held, {
    description:
      'Up to 10 things that the holder holds. Places in a queue and keys inside a raftd lease are not listed.',
  }),
  holdsMore: Field.Boolean('Whether the holder holds more than `holds` lists.'),
})
export type Holder = Static<typeof Holder>

export const HolderList = pageOf({ holders: Type.Array(Holder) })
export type HolderList = Static<typeof HolderList>

export const EndedHolders = Type.Object({
  ended: Field.Integer('How many leases and sessions this request has ended.'),
  more: Field.Boolean(
    'Whether the owner has more leases or sessions. If true, repeat the request.',
  ),
})

export const SessionView = Type.Object({
  ...Holder.properties,
  remainingMs: Optional.Integer('Time until a session with a ttl expires if it is not renewed.'),
  lockDelayMs: Type.Number({
    description: "How long the session's keys cannot be acquired after the session ends.",
  }),
})
export type SessionView = Static<typeof SessionView>

export const HeldKey = Type.Object({ key: Type.String(), session: KeySession })
export type HeldKey = Static<typeof HeldKey>

export const HeldKeyList = pageOf({ keys: Type.Array(HeldKey) })
export type HeldKeyList = Static<typeof HeldKeyList>
