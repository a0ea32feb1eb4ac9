/**
 * The operations on Sentinel's applications: their machines, stored rules and metrics.
 *
 * @module
 */

import {
  SENTINEL_ENV,
  type AppMachines,
  type SentinelDirectory,
  type SentinelTraffic,
  type SentinelHistories,
} from '../../bridges/index.ts'
import type { SentinelRuleSets } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { costOfSentinelBeat } from '../costs.ts'
import { area, oneName, someName, type FirstArg, type RowNeed, type Rows } from '../rows.ts'

const { reads, removes, writes } = area('sentinel')
const services = area('services')

const app = (place: { readonly app: string }): RowNeed => place.app
const appAsService = (name: string): RowNeed => ({ name, env: SENTINEL_ENV })

const ruleSetLine = (
  [{ app: name, kind }]: FirstArg<Record<'app' | 'kind', string>>,
  written: { readonly hasChanged: boolean } | undefined,
): AuditSubject[] => (written?.hasChanged === false ? [] : [{ name, type: kind }])

const machineLines = (name: string, ids: readonly string[]): AuditSubject[] =>
  ids.map((id) => ({ name, env: SENTINEL_ENV, id }))

/** The machines of an application are the instances of a service with its name. */
export const sentinel = {
  beat: services.writesRoutinely((heartbeat) => appAsService(heartbeat.app), {
    audit: ([{ app: name, ip, port }], hasAppeared) =>
      hasAppeared === false ? [] : [{ name, env: SENTINEL_ENV, id: `${ip}:${port}` }],
    signedArgIndex: 2,
    cost: costOfSentinelBeat,
  }),
  remove: services.removes(appAsService, {
    audit: ([name, { ip, port }], isRemoved) =>
      isRemoved === false ? [] : [{ name, env: SENTINEL_ENV, id: `${ip}:${port}` }],
    signedArgIndex: 2,
  }),
  // A removal through Sentinel's own protocol needs the right of its clients (area `services`). A
  // removal through the native API needs that of an operator (area `sentinel`).
  removeById: removes(oneName, {
    audit: ([name, id], removed) => machineLines(name, removed ?? [id]),
    signedArgIndex: 2,
  }),
  removeUnhealthy: removes(oneName, {
    audit: ([name], removed) => (removed ? machineLines(name, removed) : [{ name }]),
    signedArgIndex: 1,
  }),
  find: services.reads(appAsService),
  names: services.reads(
    () => ({ name: '', env: SENTINEL_ENV, below: 'some' }),
    ({ planes, may }) => planes.sentinel.names().filter((name) => may(appAsService(name))),
  ),
  list: reads(someName, ({ planes, may }, query) => planes.sentinel.list({ ...query, among: may })),
} satisfies Rows<SentinelDirectory>

export const sentinelTraffic = {
  resources: reads(oneName),
  metrics: reads(oneName),
  activity: reads(oneName),
} satisfies Rows<SentinelTraffic>

export const sentinelHistory = { read: reads(oneName) } satisfies Rows<SentinelHistories>

export const sentinelRules = {
  get: reads(oneName),
  history: reads(app),
  put: writes(app, {
    audit: ruleSetLine,
    signedArgIndex: 2,
    cost: ({ catalog }, place, rules) => ({
      writes: 1,
      adds: catalog.usage.ofRules(place, rules),
    }),
  }),
  remove: removes(app, { audit: ruleSetLine, signedArgIndex: 1 }),
  rollback: writes(app, { audit: ruleSetLine, signedArgIndex: 1 }),
} satisfies Rows<SentinelRuleSets>

export const sentinelMachines = {
  show: reads(oneName),
  held: reads(app),
} satisfies Rows<AppMachines>
