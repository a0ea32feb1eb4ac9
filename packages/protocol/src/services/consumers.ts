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
    '`name`: the client has sent the name of its service. `address`: the service is registered at the address of the client, which is a guess on a shared machine.',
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
    description: 'Up to 20 services to which it belongs, of those that the reader may read.',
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
      since: Optional.Integer('From when it remembers, in epoch milliseconds.'),
      failure: Optional.String('Why its callers are missing.'),
    }),
  ),
  complete: Field.Boolean(
    'Whether every node has answered, and has noted every caller for a whole day.',
  ),
  caveats: Field.Array(Type.String(), 'Sentences that say what this answer cannot know.'),
})
export type Coverage = Static<typeof Coverage>

export const ConsumerSummary = Type.Object({
  ...ServiceName.properties,
  services: Type.Array(Neighbour, { description: 'Up to 1,000, those with most callers first.' }),
  total: Field.Integer('The number of all callers.'),
  unnamed: Field.Integer('The number of callers without a service.'),
})
export type ConsumerSummary = Static<typeof ConsumerSummary>

export const ServiceConsumers = Type.Object({
  ...ConsumerSummary.properties,
  consumers: Type.Array(Consumer, { description: 'Watchers first, then the latest.' }),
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
      up: Field.Integer('The number of its instances that get traffic.'),
      total: Field.Integer('The number of all its instances.'),
      notUp: Type.Optional(
        Type.Record(Type.String(), Type.Integer(), {
          description: `The number of the others by their state: ${TRAFFIC_STATES.slice(1).join(', ')}.`,
        }),
      ),
    }),
    { description: 'Up to 1,000, those without an instance up first.' },
  ),
  readsAll: Field.Boolean(
    'Whether it fetches all services at once, and so may use more than these.',
  ),
  ...Coverage.properties,
})
export type ServiceDependencies = Static<typeof ServiceDependencies>

export const KeyWatchers = Type.Object({
  key: Type.String(),
  watchers: Type.Array(
    Type.Object({
      ...Consumer.properties,
      prefix: Optional.String('Absent if it watches only this key.'),
      current: Optional.Boolean(
        'Whether it has been sent the present version, or that the key is missing. Absent if a node cannot tell.',
      ),
      running: Optional.Boolean(
        'Whether its watch is open, or it is [expected to ask again](consumers.md#running-watchers). A node of an earlier release omits it.',
      ),
    }),
    { description: 'Open watches first, then the other running clients, then the latest.' },
  ),
  total: Type.Integer(),
  arrival: Type.Optional(
    Type.Object(
      {
        running: Field.Integer('The number of running watchers.'),
        current: Field.Integer('How many of these have been sent the present version.'),
        unknown: Field.Integer('For how many of these a node cannot tell.'),
      },
      {
        description:
          'Also counts the watchers beyond `limit`. A change has arrived when `current` equals `running`. A node of an earlier release omits it.',
      },
    ),
  ),
  ...Coverage.properties,
})
export type KeyWatchers = Static<typeof KeyWatchers>
