/**
 * The fact `persistence`, which only a persistent instance has. Clients cannot set it. The home
 * also uses this fact to ask a second node for its check results, so checks need no messages of
 * their own.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { signerOf, type CheckStatus, type InstanceCheck } from '@rollcall/protocol'

/**
 * Which node's checks decide the status.
 *
 * - `none`: the instance has no checks.
 * - `home`: the checks of its home.
 * - `asked`: the home's checks fail, and the home is waiting for a second node.
 * - `second`: the checks of that second node, for as long as the home's checks fail.
 * - `nobody`: no live node can run the checks.
 */
export type Checker = 'none' | 'home' | 'asked' | 'second' | 'nobody'

/** The last result of a check that has a key. */
export interface CheckState {
  readonly key: string
  /** `starting` means that the check has neither passed yet nor failed often enough. */
  readonly status: 'starting' | CheckStatus
  readonly output: string
  /** Epoch milliseconds at which it last began to pass, warn or fail. */
  readonly sinceMs?: number
  /** The principal that sent the report. Omitted if the same principal registered the instance. */
  readonly principal?: string
  /**
   * The number of reports that were written to the record. Present only for a check that the
   * instance reports itself.
   */
  readonly reports?: number
  readonly ttlMs?: number
  /** True if the ttl has expired since the report that set `status` and `output`. */
  readonly isLapsed?: boolean
  /** Set if the check belongs to the machine of the instance, and this state is a copy. */
  readonly ofNode?: NodeCheck
}

interface NodeCheck {
  readonly node: string
  readonly kind: InstanceCheck['kind']
  readonly name?: string | undefined
  readonly notes?: string | undefined
  readonly type?: string | undefined
}

export interface Persistence {
  /** The revision of its definition in the catalog. */
  readonly revision: number
  readonly checker: Checker
  /** The id of the node, if `checker` is `second`. */
  readonly second?: string
  /**
   * The states of all checks of the instance, if they have keys. `checker` applies only to the
   * checks that nodes call.
   */
  readonly checks?: readonly CheckState[]
  /**
   * The client has registered the instance as `out_of_service`. The status in the record is the result
   * of the checks, so a drain by the client's protocol represents the registered status.
   */
  readonly isDisabled?: boolean
}

/**
 * Returns the checks that have a state, in the form that all protocols show: the checks that nodes
 * call, the checks that the instance reports, and the checks of its machine.
 */
export function checksOf(persistence: Persistence | null): InstanceCheck[] {
  return (persistence?.checks ?? []).map((state) => {
    const { key, output, sinceMs, ttlMs, principal, isLapsed, ofNode } = state
    const last = output === '' ? '' : ` (last output before timeout follows): ${output}`
    return {
      id: key,
      kind: ofNode?.kind ?? (state.reports === undefined ? 'called' : 'reported'),
      status: checkStatusOf(state),
      // Users of other registries know these words.
      note: isLapsed === true ? `TTL expired${last}` : output,
      ...(sinceMs !== undefined && { since: sinceMs }),
      ...(ttlMs !== undefined && { ttlMs }),
      ...(ofNode && { ofNode: ofNode.node }),
      ...(principal !== undefined &&
        isLapsed !== true && { reportedBy: signerOf(principal).principal }),
    }
  })
}

/** Returns the status of a check: `critical` if it has no result or its ttl has expired. */
export function checkStatusOf({ status, isLapsed }: CheckState): CheckStatus {
  return isLapsed === true || status === 'starting' ? 'critical' : status
}

export function isPersistence(value: unknown): boolean {
  if (value === null) return true
  const { revision, checker, second = '', checks = [] } = (value ?? {}) as Partial<Persistence>
  if (!Array.isArray(checks) || !checks.every(isCheckState)) return false
  return Number.isSafeInteger(revision) && typeof checker === 'string' && typeof second === 'string'
}

export function isSamePersistence(left: Persistence | null, right: Persistence | null): boolean {
  return (
    left?.revision === right?.revision &&
    left?.checker === right?.checker &&
    left?.second === right?.second &&
    left?.isDisabled === right?.isDisabled &&
    isSameStates(left?.checks, right?.checks)
  )
}

/**
 * Compares the states one by one. Most states are the same object, which `isDeepStrictEqual`
 * detects at once, but not for the items of a list.
 */
function isSameStates(left: Persistence['checks'], right: Persistence['checks']): boolean {
  if (!left || left.length !== right?.length) return left === right
  return left.every((state, at) => isDeepStrictEqual(state, right[at]))
}

function isCheckState(value: unknown): boolean {
  const { key, status, output, ttlMs = 0 } = (value ?? {}) as Partial<CheckState>
  return [key, status, output].every((text) => typeof text === 'string') && Number.isFinite(ttlMs)
}
