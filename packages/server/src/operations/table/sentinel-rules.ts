/**
 * The operations on the stored rules of Sentinel's applications.
 *
 * @module
 */

import type { SentinelRuleSets } from '../../catalog/index.ts'
import { area, itself, type Rules, type Touched } from '../rules.ts'

const { reads, writes } = area('sentinel')

const app = (place: { readonly app: string }): Touched => place.app

export const sentinelRules = {
  get: reads(itself),
  history: reads(app),
  put: writes(app),
  remove: writes(app),
  rollback: writes(app),
} satisfies Rules<SentinelRuleSets>
