/**
 * Reads the keys below a prefix before a group is decided. Ten thousand keys take too long for one
 * turn of the event loop, but deciding needs a single turn. Nothing is written meanwhile, so the
 * result is still valid.
 *
 * @module
 */

import { pause, type Clock } from '@rollcall/runtime'
import type { KeyHead } from '../../catalog/engine/decide.ts'
import { COMMIT_LIMITS } from '../../catalog/engine/limits.ts'
import type { StoredContent } from './content.ts'

const PAGE = 1_000

/**
 * Returns all keys, or undefined if there are more than a commit may use. The commit is then
 * rejected later.
 */
export async function readAhead(
  content: StoredContent,
  prefix: string,
  io: Pick<Clock, 'after'>,
): Promise<readonly KeyHead[] | undefined> {
  const heads: KeyHead[] = []
  for (;;) {
    const before = heads.length
    // Each page searches its start again, so that no cursor stays open between turns.
    for (const head of content.below(prefix, heads.at(-1)?.key)) {
      heads.push(head)
      if (heads.length - before === PAGE) break
    }
    if (heads.length - before < PAGE) return heads
    if (heads.length > COMMIT_LIMITS.prefixKeys) return undefined
    await pause(io, 0)
  }
}
