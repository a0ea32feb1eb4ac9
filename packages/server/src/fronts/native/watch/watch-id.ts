/**
 * The ids of watch events, from which a client resumes.
 *
 * An id has a position for each watched kind: `TOKEN~KV.NS`. TOKEN is a token of the instance
 * plane; KV and NS are the revisions up to which keys and namespaces were sent. If a watch includes
 * only one kind, its id is just that part, without separators.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

/** The point up to which a watcher has received everything, for each kind. */
export interface WatchPoint {
  readonly token?: string | undefined
  /** The revision up to which the watcher knows its keys. */
  readonly kv?: number | undefined
  /** The revision up to which the watcher knows its namespaces. */
  readonly ns?: number | undefined
}

/** The id of a watcher that must start over. It is never a valid token. */
export const NOTHING_ID = 'none'

/** The kinds that a watch includes. */
export interface WatchKinds {
  readonly services: boolean
  readonly kv: boolean
  readonly ns: boolean
}

export function formatWatchId({ token, kv, ns }: WatchPoint): string {
  const revisions = [kv, ns].filter((revision) => revision !== undefined).join('.')
  if (token === undefined) return revisions
  return revisions === '' ? token : `${token}~${revisions}`
}

const PARTS = /^(?:([^~]+)~)?([0-9]{1,16})(?:\.([0-9]{1,16}))?$|^([^~]*[^~0-9][^~]*)$/

/**
 * Parses the event id of a watch that includes the given kinds; the instance plane checks the
 * token. Throws `invalid_argument` for an id that such a watch cannot have. A watch that includes
 * services also accepts an id with only one part, and then starts with a snapshot of the other
 * kinds.
 */
export function parseWatchId(text: string, of: WatchKinds): WatchPoint {
  if (text === NOTHING_ID) return {}
  const [, token, first, second, tokenAlone] = PARTS.exec(text) ?? []
  const point = { token: token ?? tokenAlone, ...revisionsOf(of, first, second) }
  const hasRevision = point.kv !== undefined || point.ns !== undefined
  const isOurs = of.services ? point.token !== undefined : hasRevision
  const fits = isOurs || (of.services && hasRevision)
  const isSafe = [point.kv, point.ns].every(
    (revision) => revision === undefined || Number.isSafeInteger(revision),
  )
  if (fits && isSafe && (first === undefined || hasRevision || !(of.kv || of.ns))) return point
  throw invalidArgument(
    'The id does not belong to a watch of this kind; omit it to start with a snapshot.',
  )
}

/**
 * Assigns the revisions of an id to keys and namespaces. If a watch includes both and the id has
 * only one revision, that revision is ambiguous and is ignored.
 */
function revisionsOf(
  of: WatchKinds,
  first: string | undefined,
  second: string | undefined,
): Pick<WatchPoint, 'kv' | 'ns'> {
  const one = first === undefined ? undefined : Number(first)
  const other = second === undefined ? undefined : Number(second)
  if (of.kv && of.ns) return { kv: other === undefined ? undefined : one, ns: other }
  return { kv: of.kv ? one : undefined, ns: of.ns ? (other ?? one) : undefined }
}
