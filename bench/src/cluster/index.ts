/**
 * The scenarios of several nodes with one catalog, in the order in which they run.
 *
 * @module
 */

import { replacement } from '../replacement/index.ts'
import type { Scenario } from '../suite/scenario.ts'
import { failover } from './failover.ts'
import { ownMembers } from './own-members.ts'
import { sizingScenarios } from './sizing.ts'

export const clusterScenarios: readonly Scenario[] = [
  ownMembers,
  failover,
  ...sizingScenarios,
  replacement,
]
