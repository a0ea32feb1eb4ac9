/**
 * The scenarios of the catalog, in the order in which they run.
 *
 * @module
 */

import type { Scenario } from '../suite/scenario.ts'
import { view } from './view.ts'
import { watchers } from './watchers.ts'

export const catalogScenarios: readonly Scenario[] = [watchers, view]
