/**
 * Who uses a service or watches a key, and what a service uses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, Optional } from '../schemas.ts'
import { TRAFFIC_STATES } from './traffic.ts'

const ServiceName = Type.Object({ env: Type.String(), service: Type.String() })

const By = Type.Enum(['name', 'address'], {
  description:
    "How the client's service was identified. `name`: the client has sent the name of its service. `address`: the service is registered at the address of the client, which is a guess on a shared machine.",
})

const ACTIVITY = {
  watching: Field.Boolean('Whether a watch or a long poll is open now.'),
  lastAt: Field.Integer('Epoch milliseconds, precise to a second.'),
}

export const Consumer = Type.Object({
  address: Optional.String('An IP address.'),
  principal: Type.String(),
  protocol: Field.String(
    '`native`, `prometheus`, `bilibili`, `article`, `eureka`, `consul`, `nacos` or `dns`.',
  ),
  services: Type.Array(ServiceName, {
    description:
      'Up to 20 services to which this client belongs. Only services that you may read are listed.',
  }),
  by: Type.Optional(By),
  ...ACTIVITY,
})
export type Consumer = Static<typeof Consumer>

/** A service at the other end of a dependency, with the sum of its callers. */
export const Neighbour = Type.Object({
  ...ServiceName.properties,
  by: By,
  callers: Type.Integer(),
  ...ACTIVITY,
})
export type Neighbour = Static<typeof Neighbour>

export const Coverage = Type.Object({
  nodes: Type.Array(
    Type.Object({
      id: Type.String(),
      since: Optional.Integer(
        'The time since which this node has recorded callers, in epoch milliseconds.',
      ),
      failure: Optional.String("Why this node's callers are missing."),
    }),
  ),
  complete: Field.Boolean(
    'Whether every node has answered, and has recorded every caller for a whole day.',
  ),
  caveats: Field.Array(Type.String(), 'Sentences that say what may be missing from this answer.'),
})
export type Coverage = Static<typeof Coverage>

export const ConsumerSummary = Type.Object({
  ...ServiceName.properties,
  services: Type.Array(Neighbour, {
    description: 'Up to 1,000 consuming services, those with the most callers first.',
  }),
  total: Field.Integer('The number of all callers.'),
  unnamed: Field.Integer('The number of callers whose service is unknown.'),
})
export type ConsumerSummary = Static<typeof ConsumerSummary>

export const ServiceConsumers = Type.Object({
  ...ConsumerSummary.properties,
  consumers: Type.Array(Consumer, { description: 'Watchers first, then the most recent callers.' }),
  readAll: Type.Array(Consumer, {
    description: 'Callers that fetch all services at once, and so may use this one.',
  }),
  readAllTotal: Type.Integer(),
  ...Coverage.properties,
})
export type ServiceConsumers = Static<typeof ServiceConsumers>

export const ServiceDependencies = Type.Object({
  ...ServiceName.properties,
  dependencies: Type.Array(
    Type.Object({
      ...Neighbour.properties,
      up: Field.Integer("The number of the dependency's instances that get traffic."),
      total: Field.Integer("The total number of the dependency's instances."),
      notUp: Type.Optional(
        Type.Record(Type.String(), Type.Integer(), {
          description: `The number of the other instances, by state: ${TRAFFIC_STATES.slice(1).join(', ')}.`,
        }),
      ),
    }),
    { description: 'Up to 1,000 services. Services without an instance that is up come first.' },
  ),
  readsAll: Field.Boolean(
    'Whether the service fetches all services at once, and so may use more services than `dependencies` lists.',
  ),
  ...Coverage.properties,
})
export type ServiceDependencies = Static<typeof ServiceDependencies>

export const KeyWatchers = Type.Object({
  key: Type.String(),
  watchers: Type.Array(
    Type.Object({
      ...Consumer.properties,
      prefix: Optional.String(
        'The prefix that the client watches. Absent if it watches only this key.',
      ),
      current: Optional.Boolean(
        'Whether the client has been sent the current version, or has been told that the key is missing. Absent if a node cannot tell.',
      ),
      running: Optional.Boolean(
        "Whether the client's watch is open, or the client is [expected to ask again](consumers.md#running-watchers). A node of an earlier release omits it.",
      ),
    }),
    {
      description:
        'Open watches first, then the other running clients, then the most recent clients.',
    },
  ),
  total: Type.Integer(),
  arrival: Type.Optional(
    Type.Object(
      {
        running: Field.Integer('The number of running watchers.'),
        current: Field.Integer('How many running watchers have been sent the current version.'),
        unknown: Field.Integer(
          'The number of running watchers for which a node cannot tell which version they have.',
        ),
      },
      {
        description:
          'How far the current version has spread. The counts include the watchers beyond `limit`. A change has reached all running watchers when `current` equals `running`. A node of an earlier release omits this field.',
      },
    ),
  ),
  ...Coverage.properties,
})
export type KeyWatchers = Static<typeof KeyWatchers>
