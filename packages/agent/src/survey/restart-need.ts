/**
 * Finds out whether the agent needs a restart, because an update has replaced its files. The agent
 * judges the age of the update by its own clock, so that all nodes report the same.
 *
 * @module
 */

import type { RestartNeed } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { RELEASE_FILES } from '@rollcall/runtime/installed-files'
import {
  isRestartOverdue,
  readReplacedFiles,
  type ReplacedFile,
} from '@rollcall/runtime/replaced-files'

const READ_EVERY_MS = 10_000

/** Returns a function that each survey may call. It reads the files only every ten seconds. */
export function restartNeedReader(
  clock: Pick<Clock, 'monotonicMs' | 'wallMs'>,
  read: () => Promise<readonly ReplacedFile[]> = () => readReplacedFiles(RELEASE_FILES),
): () => Promise<RestartNeed | undefined> {
  let files: readonly ReplacedFile[] = []
  let nextMs = Number.NEGATIVE_INFINITY
  return async () => {
    if (clock.monotonicMs() >= nextMs) {
      nextMs = clock.monotonicMs() + READ_EVERY_MS
      files = await read()
    }
    if (files.length === 0) return undefined
    return isRestartOverdue(files, clock.wallMs()) ? 'overdue' : 'pending'
  }
}
