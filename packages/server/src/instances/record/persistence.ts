/**
 * The fact that only a persistent instance has. Clients cannot set it. The first node also uses it
 * to ask the second for its results, so the checks need no messages of their own.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { signerOf, type CheckStatus, type InstanceCheck } from '@rollcall/protocol'

/**
 * Whose checks decide the status. `none`: it has no checks. `home`: those of its home. `asked`: they
 * fail, and the home waits for a second node. `second`: those of that node, for as long as the
 * checks of the home fail. `nobody`: no live node can run them.
 */
export type Checker = 'none' | 'home' | 'asked' | 'second' | 'nobody'

/** The last result of a check that has a key. */
export interface CheckState {
  readonly key: string
  /** `starting`: it has not passed yet, nor failed often enough. */
  readonly status: 'starting' | CheckStatus
  readonly output: string
  /** Epoch milliseconds at which it last began to pass, warn or fail. */
  readonly sinceMs?: number
  /** The principal of the report, unless that one has registered the instance. */
  readonly principal?: string
  /** Only if the instance reports it: counts the reports that were written to the record. */
  readonly reports?: number
  readonly ttlMs?: number
  /** The ttl has passed since the report that `status` and `output` are from. */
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
  /** All its checks, if they have keys. `checker` is only about those that the nodes call. */
  readonly checks?: readonly CheckState[]
  /**
   * The client has registered the instance as `out_of_service`. The status in the record is the result
   * of the checks, so a drain by the client's protocol represents the registered status.
   */
  readonly isDisabled?: boolean
}

/** The checks that have states, as all protocols show them: the called ones, the reported ones, those of the node. */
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

/** A check without a result, and one whose ttl has passed, is `critical`. */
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

/** Most states are the same object, which `isDeepStrictEqual` sees at once, unless it is in a list. */
function isSameStates(left: Persistence['checks'], right: Persistence['checks']): boolean {
  if (!left || left.length !== right?.length) return left === right
  return left.every((state, at) => isDeepStrictEqual(state, right[at]))
}

function isCheckState(value: unknown): boolean {
  const { key, status, output, ttlMs = 0 } = (value ?? {}) as Partial<CheckState>
  return [key, status, output].every((text) => typeof text === 'string') && Number.isFinite(ttlMs)
}
