/**
 * Sentences about the consumers of a service, and about the watchers of a key.
 *
 * @module
 */

import { groupedCountText } from '../text/words.ts'
import type { ConsumerSummary, KeyWatchers } from './consumers.ts'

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

/** Says whether the current version of a key has reached its running watchers. */
export function arrivalText({ arrival, nodes }: Pick<KeyWatchers, 'arrival' | 'nodes'>): string {
  if (!arrival) return 'This node runs an earlier release, and cannot tell which clients still run.'
  const { running, current, unknown } = arrival
  const clients = groupedCountText(running, 'running client')
  const all = running === 1 ? 'the only running client' : `all ${clients}`
  const reached = current === running ? all : `${current.toLocaleString('en-US')} of ${clients}`
  const sentences = [
    running === 0
      ? 'No running client watches this key.'
      : `The current version has been sent to ${reached}.`,
  ]
  if (unknown > 0)
    sentences.push(`For ${groupedCountText(unknown, 'client')}, the nodes cannot tell.`)
  const silent = nodes.filter(({ failure }) => failure !== undefined).map(({ id }) => id)
  if (silent.length > 0) sentences.push(`The clients of ${silent.join(', ')} are not counted.`)
  return sentences.join(' ')
}
