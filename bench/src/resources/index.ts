/**
 * The scenarios of namespaces and resources, in the order in which they run. They have no peer, since
 * no comparable product was found.
 *
 * @module
 */

import type { Scenario } from '../suite/scenario.ts'
import { backup } from './backup.ts'
import { search } from './search.ts'

export const resourceScenarios: readonly Scenario[] = [search, backup]
