/**
 * The scenarios of the instance plane, in the order in which they run.
 *
 * @module
 */

import { million } from './million.ts'
import type { Scenario } from '../suite/scenario.ts'
import { start100k } from './start.ts'
import { longPolls, sseWatchers } from './watchers.ts'

export const instanceScenarios: readonly Scenario[] = [sseWatchers, longPolls, start100k, million]
