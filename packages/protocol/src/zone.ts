/**
 * Another zone, as the node that answers sees it.
 *
 * @module
 */

import { Type, type Static } from 'typebox'

export const ZoneView = Type.Object({
  zone: Type.String(),
  state: Type.Enum(['connecting', 'waiting_for_upgrade', 'reachable', 'unreachable', 'expired'], {
    description:
      'waiting_for_upgrade: a node of the own zone cannot link zones. unreachable: its instances are marked. expired: they are hidden.',
  }),
  reachable: Type.Boolean(),
  lagMs: Type.Union([Type.Integer(), Type.Null()], {
    description:
      'This node has all changes of the zone that are older than this, which is up to 3,000 in normal operation; null before the first copy.',
  }),
  instances: Type.Integer({
    description: 'Its instances that this node shows, without its nodes.',
  }),
  services: Type.Array(Type.String(), {
    description: 'The services that this node copies; `*` matches any text.',
  }),
  via: Type.Union([Type.String(), Type.Null()], {
    description: 'The node that sends the changes: a peer, or `ZONE/NODE` in the other zone.',
  }),
  nodes: Type.Array(Type.Object({ id: Type.String(), http: Type.String() })),
})
export type ZoneView = Static<typeof ZoneView>
