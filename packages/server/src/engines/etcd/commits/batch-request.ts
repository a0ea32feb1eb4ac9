/**
 * Builds the etcd transaction for a batch:
 *
 * ```
 * compare:  the active generation is the known one, the lane is unchanged since the last batch
 * success:  put the lane;  each commit with its compares and its branches
 * failure:  read both keys
 * ```
 *
 * @module
 */

import { isActive, isAt } from './compare-request.ts'
import { GROUP, isWithinWidth, WIDTH_LIMIT, type BatchPart } from './cut-batch.ts'
import type { ContentLocation } from '../generation.ts'
import type { ResponseOp, TxnRequest, TxnResponse } from '../client/messages.ts'
import { grouped, unnest } from './nest.ts'
import type { LocalState } from '../local-state.ts'
import { invariant } from '@rollcall/runtime'

export interface BatchRequest {
  /** The value that the batch puts into the lane. */
  readonly id: string
  readonly putsLane: boolean
  /** The location of the content when the batch was built. */
  readonly place: ContentLocation
  readonly request: TxnRequest
  /** Returns the responses of each part, in the order of the parts. */
  readonly answers: (response: TxnResponse) => readonly (readonly ResponseOp[])[]
}

export function batchRequest(
  local: LocalState,
  parts: readonly BatchPart[],
  { putsLane } = { putsLane: true },
): BatchRequest {
  const id = local.nextBatchId()
  const children = parts.flatMap(({ requests }) => requests)
  const width = Math.max(0, ...parts.map((part) => part.width))
  invariant(isWithinWidth(children.length, width), 'a batch is within the limits of etcd')
  const isFlat = 1 + children.length + width <= WIDTH_LIMIT
  const commits = isFlat ? children : grouped(children, GROUP)
  const lane = { request_put: { key: local.laneKey, value: Buffer.from(id) } }
  const request: TxnRequest = {
    compare: [isActive(local), isAt(local.laneKey, local.laneRevision)],
    success: putsLane ? [lane, ...commits] : commits,
    failure: local.stateReads(),
  }
  return {
    id,
    putsLane,
    place: local.place,
    request,
    answers: ({ responses }) => {
      const flat = unnest(putsLane ? responses.slice(1) : responses, isFlat ? 0 : 1)
      let from = 0
      return parts.map(({ requests }) => flat.slice(from, (from += requests.length)))
    },
  }
}
