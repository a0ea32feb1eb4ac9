/**
 * Fits the limits for clients to the number of files that the process may open. Otherwise, watchers
 * could use up all of them, and the node could not accept heartbeats.
 *
 * @module
 */

import { readProc } from '@rollcall/runtime/system'
import type { Config } from '../config/index.ts'

/** A lower limit restricts even a small cluster. Common limits are 1,024, 4,096 and far higher. */
const FILES_LOW = 4_096

/** The files reserved for data, peers and etcd. */
const OWN_FILES = 128
/** The share of the connections that watchers and long polls may use. */
const WATCHERS_SHARE = 0.75

/** Returns how many files this process may open. Node.js has raised the limit as far as allowed. */
export function openFilesMax(): number {
  return Number(/^Max open files +(\d+)/m.exec(readProc('self/limits') ?? '')?.[1] ?? Infinity)
}

/**
 * Lowers the limits for connections and watchers to fit `filesMax`. Returns the same limits if they
 * already fit.
 */
export function fitToFiles(limits: Config['limits'], filesMax: number): Config['limits'] {
  const connectionsMax = Math.max(1, filesMax - OWN_FILES)
  if (limits.connectionsMax <= connectionsMax) return limits
  const watchersMax = Math.min(limits.watchersMax, Math.floor(connectionsMax * WATCHERS_SHARE))
  return { ...limits, connectionsMax, watchersMax }
}

export function fileRisks(limits: Config['limits'], filesMax: number): string[] {
  if (filesMax >= FILES_LOW) return []
  const { connectionsMax, watchersMax } = fitToFiles(limits, filesMax)
  return [
    `The process may open only ${filesMax} files, so the node accepts at most ${connectionsMax} connections and ${watchersMax} watchers; raise the limit with "ulimit -n", or with LimitNOFILE in a systemd unit.`,
  ]
}
