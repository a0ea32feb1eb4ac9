/**
 * Sends the patches of a weight change. Behind a load balancer, the patch of the metadata key may
 * reach a node that lacks the new weight, and the nodes then keep only one of the two patches.
 *
 * @module
 */

import {
  weightPatchesOf,
  type Instance,
  type PatchBody,
  type WeightChange,
} from '@rollcall/protocol'
import { pause, type Clock } from '@rollcall/runtime'

export interface PatchSender {
  readonly send: (patch: PatchBody) => Promise<Instance>
  readonly warn: (text: string) => void
  readonly clock: Pick<Clock, 'after'>
}

/**
 * How long each repetition lets the nodes replicate before each patch. A node that still shows the
 * new weight would ignore its repetition, and a node that lacks it would discard it again.
 */
const REPLICATION_WAITS_MS = [250, 1_000]

/** Returns the instance after the last patch. Warns if that instance still lacks the weight. */
export async function sendWeightPatches(
  { send, warn, clock }: PatchSender,
  change: WeightChange,
): Promise<Instance> {
  const [ofWeight = {}, ofKey] = weightPatchesOf(change)
  for (let attempt = 0; ; attempt += 1) {
    const waitMs = REPLICATION_WAITS_MS[attempt - 1]
    const sendAfterWait = async (patch: PatchBody): Promise<Instance> => {
      if (waitMs !== undefined) await pause(clock, waitMs)
      return await send(patch)
    }
    const weighted = await sendAfterWait(ofWeight)
    if (!ofKey) return weighted
    const keyed = await sendAfterWait(ofKey)
    if (keyed.weight === weighted.weight && keyed.exactWeight === weighted.exactWeight) return keyed
    if (attempt < REPLICATION_WAITS_MS.length) continue
    warn(
      `The weight ${change.weight} and the metadata "weight" ${change.key} seem to have reached different nodes, so only one change may remain. Check the nodes with "rollcall members", and the result with "rollcall explain". If only one remains, set any weight, run --reset, and repeat this command with a single node as --server.`,
    )
    return keyed
  }
}
