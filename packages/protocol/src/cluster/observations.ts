/**
 * What one node has observed of itself and of the other nodes. A report draws no conclusions about
 * other nodes, since a node that is cut off cannot tell that from the loss of all others.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, Optional } from '../schemas.ts'
import { Check, Risk } from './checks.ts'

const LINK_OUTCOMES = [
  'reached',
  'refused',
  'timed_out',
  'no_route',
  'unresolved',
  'no_answer',
  'rejected',
] as const
export type LinkOutcome = (typeof LINK_OUTCOMES)[number]

export const LinkState = Type.Object({
  address: Field.String('`host:port`.'),
  outcome: Type.Enum([...LINK_OUTCOMES], {
    description:
      'The result of the last new connection. `no_answer`: the port accepted it, but no node or member answered in time. `rejected`: a node answered, but refused this node or has another id.',
  }),
  reason: Optional.String('Why the connection was rejected.'),
  forMs: Field.Integer('For how long the port has been reached, or not reached.'),
})
export type LinkState = Static<typeof LinkState>

export const ObservedPeer = Type.Object({
  id: Type.String(),
  url: Field.String('Empty if the node does not know it.'),
  state: Type.Enum(['heard', 'unheard', 'stopped'], {
    description:
      "Whether the node receives the peer's heartbeats. `stopped`: the peer has announced its stop, and still has a vote.",
  }),
  http: Type.Optional(LinkState),
  raft: Type.Optional(LinkState),
  lagMs: Field.Integer('The age of the oldest change that the peer has not acknowledged.'),
  differsForMs: Optional.Integer("For how long the peer's instances have differed."),
  clockOffsetMs: Optional.Integer("How far the peer's clock is ahead."),
})
export type ObservedPeer = Static<typeof ObservedPeer>

const Mistake = Type.Object({
  id: Optional.String('Absent if the node does not reveal its id.'),
  message: Type.String(),
})

const Catalog = Type.Object({
  engine: Type.String(),
  problem: Optional.String('Present while the node cannot use its catalog.'),
  token: Optional.String('Identifies a catalog whose members are nodes.'),
  voters: Field.Array(Type.String(), 'The nodes whose members have a vote.'),
  leader: Optional.String('The node whose member leads.'),
  member: Optional.String('The `state` of the own member. Absent without `--raft`.'),
  revisionBase: Optional.Integer('Equal for nodes that use one catalog in an external etcd.'),
})

const Unready = Type.Object({ part: Type.String(), reason: Type.String(), forMs: Type.Integer() })

const SharedOption = Type.Object({
  key: Type.String(),
  value: Field.String('`set` or `not set` if each node has a value of its own.'),
  agreement: Type.Enum(['must', 'should']),
})
export type SharedOption = Static<typeof SharedOption>

const RefusedClient = Type.Object({
  address: Type.String(),
  hasToken: Type.Boolean(),
  reason: Type.String(),
  count: Type.Integer(),
  forMs: Field.Integer('The time from the first refusal to the last.'),
})
export type RefusedClient = Static<typeof RefusedClient>

const LISTENER = {
  host: Field.String('As configured, so it may be a wildcard or a loopback address.'),
  port: Field.Integer('0 if the system has chosen the port.'),
}

export const NodeObservations = Type.Object({
  node: Type.String(),
  zone: Type.String(),
  url: Field.String('The address that the node advertises.'),
  startedAt: Field.Integer('In epoch milliseconds.'),
  upMs: Field.Integer('For how long the node has been running.'),
  kernel: Field.String('Equal for nodes on one machine, even in different containers.'),
  checks: Field.Array(Check, 'The checks that apply to the node.'),
  risks: Field.Array(Risk, 'The risks that the node can judge by itself.'),
  notes: Type.Array(Type.String()),
  seeds: Field.Array(Type.String(), 'The addresses in `--join` and `--peers`.'),
  peers: Field.Array(ObservedPeer, 'The other nodes of the site.'),
  mistakes: Field.Array(Mistake, 'The nodes that run with another secret, site or catalog.'),
  unready: Field.Array(Unready, 'Why `/readyz?catalog=1` fails, apart from `catalog.problem`.'),
  catalog: Catalog,
  instances: Type.Object({
    count: Type.Integer(),
    max: Field.Integer('`limits.instancesMax`.'),
    unchangedForMs: Type.Integer(),
  }),
  options: Field.Array(SharedOption, 'The options on which nodes agree. None is a secret.'),
  backups: Optional.Object(
    {
      everyMs: Type.Integer(),
      newestAgeMs: Optional.Integer('Absent if the folder has no backup.'),
    },
    'Absent without a schedule.',
  ),
  clientPorts: Optional.Object(
    {
      dns: Optional.Object({ ...LISTENER, domain: Type.String() }),
      nacosGrpc: Optional.Object(LISTENER),
    },
    'Where the node listens for DNS queries and for the gRPC calls of Nacos clients.',
  ),
  refusedClients: Field.Array(RefusedClient, 'Recent senders without a valid token.'),
})
export type NodeObservations = Static<typeof NodeObservations>
