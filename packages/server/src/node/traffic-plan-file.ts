/**
 * The file with the traffic plans.
 *
 * @module
 */

import { decodeText } from '@rollcall/protocol'
import { FollowedFiles, type FollowedFilesOptions } from '@rollcall/runtime/files'
import { parsePlans, type TrafficPlan, type TrafficPlans } from '../fronts/bilibili/index.ts'

type Plans = readonly TrafficPlan[]

/** How often the file is checked. A change is read at the second check that sees it. */
const LOOK_EVERY_MS = 1_000
/** Matches the field `remark`, which the format has for comments. */
const REMARK = /"remark"[ \t]*:[ \t]*"[^"\\\n]*(?:\\.[^"\\\n]*)*"/g

/**
 * Fills `plans` from the file, and keeps them current while the returned actor runs. A missing file
 * means no plans.
 */
export async function followTrafficPlans(
  plans: TrafficPlans,
  path: string,
  options: Pick<FollowedFilesOptions<Plans>, 'clock' | 'log' | 'reloads'>,
): Promise<FollowedFiles<Plans>> {
  const withoutComments = (text: string): string => text.replaceAll(REMARK, '')
  const file = await FollowedFiles.open<Plans>({
    ...options,
    what: 'the file of traffic plans',
    paths: [path],
    decode: (bytes, name) => decodeText(bytes, { name, withoutComments }),
    parse: ([text = '']) => parsePlans(text),
    fallback: [],
    lookEveryMs: LOOK_EVERY_MS,
  })
  plans.replace(file.current)
  file.onChange((current) => plans.replace(current))
  return file
}
