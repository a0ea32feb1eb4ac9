/**
 * The operations that show who uses a service or a key. They need the right to write it, since
 * they name addresses and principals.
 *
 * @module
 */

import type { ServiceKey } from '../../instances/index.ts'
import type { Planes } from '../planes.ts'
import { area, itself, type Rules, type Scope, type Touched } from '../rules.ts'

// Like renewals, these need the right to write, and are no change for the audit log.
const services = area('services').renews
const keys = area('keys').renews

const service = ({ service: name, env }: ServiceKey): Touched => ({ name, env })

export const consumers = {
  of: services(service, (scope, key, query) =>
    scope.planes.consumers.of(key, { ...query, among: readableBy(scope) }),
  ),
  dependenciesOf: services(service, (scope, key) =>
    scope.planes.consumers.dependenciesOf(key, { among: readableBy(scope) }),
  ),
  watchersOf: keys(itself, (scope, key, query) =>
    scope.planes.consumers.watchersOf(key, { ...query, among: readableBy(scope) }),
  ),
  // It is a part of `explain`, which readers get without it.
  askingFor: services(
    () => [],
    async (scope, key) =>
      scope.may(service(key))
        ? scope.planes.consumers.askingFor(key, { among: readableBy(scope) })
        : undefined,
  ),
} satisfies Rules<Planes['consumers']>

function readableBy({ may }: Scope): (key: ServiceKey) => boolean {
  return ({ service: name, env }) => may({ area: 'services', may: 'read', name, env })
}
