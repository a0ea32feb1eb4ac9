/**
 * How the catalog tracks the presence of machines (`machines.…`). These options have no flags.
 *
 * @module
 */

import { closedObject, LIMITS } from '@rollcall/protocol'
import { limit, CENTURY_MS, toggle } from '../field-notes.ts'

const MINUTE_MS = 60_000

export const MachinesSchema = closedObject({
  presence: toggle({
    agreement: 'should',
    default: true,
    description:
      'Updates the `status` of `machine` resources. A machine is `online` while the instance of `infra.machine` with the same name is registered, and `dead` once that instance has been absent for `machines.deadAfterMs`. The node never changes the status `offline`, which an operator sets. Also updates an `ip` that came from the agent.',
    changing: 'When false, only clients change the status and the `ip` of machines.',
  }),
  register: toggle({
    agreement: 'should',
    default: true,
    description:
      'Adds machines to namespaces automatically. If a machine is present but in no namespace, the node adds it to every leaf whose `match` fits its hostname, or else to `pool`. A removed machine returns only with a new heartbeat or report of its agent.',
    changing: 'When false, only clients add machines to namespaces.',
  }),
  deadAfterMs: limit(10 * MINUTE_MS, {
    agreement: 'should',
    maximum: CENTURY_MS,
    description:
      'How long a machine must be absent before its status becomes `dead`. The absence begins when the ttl of the machine expires; time in which the node could not receive its heartbeats does not count.',
    unit: 'milliseconds',
    raising: 'A machine that is gone stays `online` for longer.',
    lowering: 'Machines that restart become `dead`, and each change of status is a commit.',
  }),
  removeAfterMs: limit(0, {
    agreement: 'should',
    minimum: 0,
    maximum: CENTURY_MS,
    description:
      'Time after which a `dead` machine is removed from every namespace. 0 disables the removal.',
    unit: 'milliseconds',
    raising: 'Machines that will not come back stay in the lists for longer.',
    lowering:
      'A machine that was off for a long time has to be added to its namespaces again by hand, unless their `match` finds it.',
  }),
  reportTtlMs: limit(30 * MINUTE_MS, {
    agreement: 'should',
    minimum: LIMITS.ttlMinMs,
    maximum: LIMITS.ttlMaxMs,
    description:
      'Time for which a machine counts as present after a report of its lodastack agent, which reports every ten minutes. After a start, the node waits this long before it counts a machine without a report as absent.',
    unit: 'milliseconds',
    raising: 'The node notices later that a machine is gone.',
    lowering:
      'One lost report makes a machine absent. Below ten minutes, every machine becomes absent between its reports.',
  }),
})
