import type { Scenario } from '../recording.ts'
import { ACCESS } from './access.ts'
import { BAD_INPUT } from './bad-input.ts'
import { CROSSING } from './crossing.ts'
import { DNS } from './dns.ts'
import { KEYS } from './keys.ts'
import { LIFECYCLE } from './lifecycle.ts'
import { ROUTE_SCENARIOS } from './routes.ts'
import { WEIGHTS } from './weights.ts'
import { WORKER_GROUPS } from './worker-groups.ts'
import { ZONES } from './zones.ts'

/** Each scenario starts its own nodes, so that a difference in one cannot spread to another. */
export const SCENARIOS: readonly Scenario[] = [
  ...ROUTE_SCENARIOS,
  BAD_INPUT,
  DNS,
  ACCESS,
  CROSSING,
  LIFECYCLE,
  WEIGHTS,
  KEYS,
  WORKER_GROUPS,
  ZONES,
]
