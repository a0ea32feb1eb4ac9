/**
 * Names the consumers of a service in a sentence.
 *
 * @module
 */

import { groupedCountText } from '../text/words.ts'
import type { ConsumerSummary } from './consumers.ts'

const NAMED_MAX = 5

/**
 * Returns a text such as `billing, web (env staging) and 2 other callers`, with stored names. It is
 * empty without consumers.
 */
export function consumersText(summary: ConsumerSummary): string {
  const { services, unnamed } = summary
  const parts = services
    .slice(0, NAMED_MAX)
    .map(({ env, service }) => (env === summary.env ? service : `${service} (env ${env})`))
  const more = services.length - parts.length
  if (more > 0) parts.push(groupedCountText(more, 'more service'))
  if (unnamed > 0)
    parts.push(groupedCountText(unnamed, parts.length > 0 ? 'other caller' : 'caller'))
  const last = parts.pop() ?? ''
  return parts.length > 0 ? `${parts.join(', ')} and ${last}` : last
}
