/**
 * Removes all child processes and folders when a bench or a soak ends, for any reason.
 *
 * @module
 */

import { removeTemporaryFolders } from './temporary-folder.ts'

/** Cleans up when this process exits, and exits on signals. */
export function exitClean(): void {
  process.on('exit', removeTemporaryFolders)
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      process.exit(1)
    })
  }
}
