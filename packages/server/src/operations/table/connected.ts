/**
 * The operations on instances that live as long as a connection.
 *
 * @module
 */

import type { InstanceRef, ServiceKey } from '../../instances/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { ofConnected } from '../costs.ts'
import type { Planes } from '../planes.ts'
import { area, type Rules, type Touched } from '../rules.ts'

const services = area('services')

const service = ({ service: name, env }: ServiceKey): Touched => ({ name, env })
const instance = ({ service: name, env, id }: InstanceRef): AuditSubject => ({ name, env, id })

export const connected = {
  register: services.writes(service, {
    audit: ([{ service: name, env, instances }], changes) =>
      changes
        ? [
            ...changes.registered.map(instance),
            ...changes.cancelled.map((key) => ({ ...instance(key), action: 'cancel' })),
          ]
        : [{ name, env, id: instances[0]?.id }],
    signs: 0,
    costs: ofConnected,
  }),
  cancel: services.removes(service, {
    audit: ([{ service: name, env }], cancelled) => cancelled?.map(instance) ?? [{ name, env }],
    signs: 0,
  }),
} satisfies Rules<Planes['connected']>
