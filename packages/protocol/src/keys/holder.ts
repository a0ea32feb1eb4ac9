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
    description: '`election`: the holder leads it. `group`: the holder is a member.',
  }),
  name: Type.String(),
})

export const Holder = Type.Object({
  kind: HolderKind,
  id: Field.String('A text; that of a lease has only digits.'),
  name: Field.String('May be empty.'),
  protocol: Field.String('`native`, `raftd` or `consul`.'),
  owner: Optional.String('Its principal, if its node had an access file.'),
  node: Optional.String('Of a session: the node that its client has named.'),
  ttlMs: Optional.Integer(
    'A session ends twice this time after its last renewal. Absent if it has no ttl.',
  ),
  atEnd: Type.Enum(['release', 'delete'], { description: 'What its end does to its keys.' }),
  holds: Type.Array(Held, {
    description: 'Up to 10. A place in a queue is not listed, nor a key inside a lease of raftd.',
  }),
  holdsMore: Field.Boolean('Whether it holds more than these.'),
})
export type Holder = Static<typeof Holder>

export const HolderList = pageOf({ holders: Type.Array(Holder) })
export type HolderList = Static<typeof HolderList>

export const EndedHolders = Type.Object({
  ended: Field.Integer('How many this request has ended.'),
  more: Field.Boolean('Whether the owner has further ones. Repeat the request.'),
})

export const SessionView = Type.Object({
  ...Holder.properties,
  remainingMs: Optional.Integer('Time until a session with a ttl ends if it is not renewed.'),
  lockDelayMs: Type.Number({ description: 'How long its keys cannot be acquired after its end.' }),
})
export type SessionView = Static<typeof SessionView>

export const HeldKey = Type.Object({ key: Type.String(), session: KeySession })
export type HeldKey = Static<typeof HeldKey>

export const HeldKeyList = pageOf({ keys: Type.Array(HeldKey) })
export type HeldKeyList = Static<typeof HeldKeyList>
