/**
 * The configurations that a listener holds, for long polls and for gRPC.
 *
 * @module
 */

import { checkLimit, invalidArgument, unlessCode } from '@rollcall/protocol'
import { awaited, type Logger, type Steps } from '@rollcall/runtime'
import type { CopyState, Operations } from '../../../operations/index.ts'
import { configKeyOf, type ConfigName } from './configs.ts'

export interface SentCopy {
  readonly name: ConfigName
  /** The MD5 of the client's copy. Empty if the client has no content. */
  readonly md5: string
}

export interface Copy extends SentCopy {
  readonly key: string
  readonly state: () => CopyState
}

/**
 * The most listeners on one connection or long poll. Clients open another connection or poll after
 * 3,000 listeners.
 */
const LISTENERS_MAX = 5_000
/**
 * The steps that one copy counts as in a time slice. Comparing it may need the MD5 of a large
 * value.
 */
const STEPS_PER_COPY = 32
const UNREADABLE =
  'a Nacos client gets no updates of a configuration; let its principal read the key'

/**
 * Whether the client must fetch the configuration. An undecided copy is not stale, since it may be
 * newer than the node's version.
 */
export function isStale({ state }: Pick<Copy, 'state'>): boolean {
  return state() === 'older' || state() === 'other'
}

/** Throws `limit_exceeded`. */
export function checkListeners(count: number): void {
  checkLimit('listeners of one connection or long poll', LISTENERS_MAX, count)
}

/**
 * Compares the client's copies with the stored configurations. Omits configurations with an invalid
 * name and those that the caller may not read: a client sends all its listeners at once, and one
 * bad listener must not stop the others. Logs the unreadable ones, since the client does not learn
 * of them. Throws if no configuration is left.
 */
export function* copiesOf(
  operations: Operations,
  sent: readonly SentCopy[],
  log: Logger,
): Steps<Copy[]> {
  const { keyTexts } = operations.catalog
  const { rights, principal, address: from } = operations.caller
  const isConfirmed = yield* awaited(keyTexts.confirm())
  const copies: Copy[] = []
  const unreadable: string[] = []
  for (const { name, md5 } of sent) {
    const key = unlessCode('invalid_argument', () => configKeyOf(operations, name))
    if (key !== undefined && rights.allows({ area: 'keys', may: 'read', name: key })) {
      copies.push({ name, md5, key, state: keyTexts.compare(key, md5, isConfirmed) })
    } else if (key !== undefined) unreadable.push(key)
    yield STEPS_PER_COPY
  }
  if (copies.length > 0) {
    const [key] = unreadable
    if (key !== undefined) log.warn({ principal, from, key, count: unreadable.length }, UNREADABLE)
    return copies
  }
  // This call throws the error that explains why the first configuration was omitted.
  if (sent[0]) keyTexts.get(configKeyOf(operations, sent[0].name))
  throw invalidArgument('The request names no configuration to listen to.')
}
