/**
 * The operations on services, and on the machines of Sentinel clients, which are services too.
 *
 * @module
 */

import { SENTINEL_ENV, type SentinelDirectory } from '../../bridges/index.ts'
import type { InstancePlane, ServiceKey } from '../../instances/index.ts'
import { all, area, below, FACT, OPEN, type Rules, type Touched } from '../rules.ts'

const services = area('services')

const service = ({ service: name, env }: ServiceKey): Touched => ({ name, env })
const app = (name: string): Touched => ({ name, env: SENTINEL_ENV })

export const instances = {
  place: FACT,
  gap: FACT,
  token: OPEN,
  deliveredToken: OPEN,
  register: services.writes(({ ref }) => service(ref)),
  renew: services.renews(service),
  renewLive: services.renews(service),
  renewMany: services.renews((items) => items.map(service)),
  set: services.writes(service),
  setAnywhere: services.writes(service),
  cancel: services.writes(service),
  cancelAnywhere: services.writes(service),
  protect: services.writes(service),
  instance: services.reads(service),
  resolve: services.reads(service),
  shipped: services.reads(service),
  snapshot: services.reads(service),
  revisionOf: services.reads(service),
  roll: services.reads(service),
  resume: services.reads(service),
  subscribe: services.reads(service),
  flush: services.reads(service),
  explain: services.reads(service),
  lookBack: services.reads(service),
  elsewhere: services.reads(service),
  zonesWith: services.reads(service),
  list: services.reads(({ prefix = '' }) => below(prefix)),
  serviceKeys: services.reads(all),
  subscribeAll: services.reads(all),
} satisfies Rules<InstancePlane>

export const sentinel = {
  beat: services.renews((heartbeat) => app(heartbeat.app)),
  remove: services.writes(app),
  find: services.reads(app),
  names: services.reads(() => ({ name: '', env: SENTINEL_ENV, below: 'all' })),
} satisfies Rules<SentinelDirectory>
