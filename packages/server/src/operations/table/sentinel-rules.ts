/**
 * The operations on the stored rules and the metrics of Sentinel's applications.
 *
 * @module
 */

import type { AppMachines, SentinelTraffic } from '../../bridges/index.ts'
import type { SentinelRuleSets } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { area, itself, type First, type Rules, type Touched } from '../rules.ts'

const { reads, removes, renews, writes } = area('sentinel')

const app = (place: { readonly app: string }): Touched => place.app

const ruleSet = (
  [{ app: name, kind }]: First<Record<'app' | 'kind', string>>,
  written: { readonly hasChanged: boolean } | undefined,
): AuditSubject[] => (written?.hasChanged === false ? [] : [{ name, type: kind }])

export const sentinelTraffic = {
  resources: reads(itself),
  metrics: reads(itself),
} satisfies Rules<SentinelTraffic>

export const sentinelRules = {
  get: reads(itself),
  history: reads(app),
  put: writes(app, {
    audit: ruleSet,
    signs: 2,
    costs: ({ catalog }, place, rules) => ({
      writes: 1,
      grows: catalog.usage.ofRules(place, rules),
    }),
  }),
  remove: removes(app, { audit: ruleSet, signs: 1 }),
  rollback: writes(app, { audit: ruleSet, signs: 1 }),
} satisfies Rules<SentinelRuleSets>

export const sentinelMachines = {
  show: reads(itself),
  // Only an adoption reads them, and the audit log gets its writes.
  held: renews(app),
} satisfies Rules<AppMachines>
