/**
 * The scenarios of namespaces and resources, in the order in which they run. No comparable product
 * was found to measure beside them.
 *
 * @module
 */

import type { Scenario } from '../suite/scenario.ts'
import { backup } from './backup.ts'
import { search } from './search.ts'
import { sortedMaps } from './sorted-maps.ts'

export const resourceScenarios: readonly Scenario[] = [search, backup, sortedMaps]
