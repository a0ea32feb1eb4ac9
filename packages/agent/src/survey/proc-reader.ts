/**
 * Reads files, folders and links in `/proc`. Returns undefined for anything that cannot be read,
 * for example if the process belongs to another user or has exited, or if the system has no
 * `/proc`. The agent omits what it cannot see.
 *
 * @module
 */

import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  readdirSync,
  readlinkSync,
  statSync,
} from 'node:fs'

export interface ProcReader {
  /** Reads a file by its path below the root. */
  text(path: string): string | undefined
  /** Reads the lines of `net/tcp` or `net/tcp6` that can contain listening sockets. */
  listenerTable(path: string): string | undefined
  /** Lists the names in a folder. */
  names(path: string): readonly string[] | undefined
  /** Reads the target of a symbolic link. */
  link(path: string): string | undefined
  /**
   * Returns whether a path is a file or a folder. Undefined for anything else, such as a pipe or
   * device.
   */
  kind(path: string): 'file' | 'folder' | undefined
  /** Reads the start of a regular file. Safe for a path that another user controls. */
  head(path: string, maxBytes: number): string | undefined
}

/**
 * Errors that indicate a problem of the agent itself, and are rethrown. Any other system error
 * concerns only one file.
 */
const OWN_FAULTS: ReadonlySet<unknown> = new Set(['EISDIR', 'EMFILE', 'ENFILE', 'ENOMEM'])

const CHUNK_BYTES = 4_096

/** The states of listening sockets, and of the half-open connections that older kernels list there. */
const LISTENING = / 0[A3] /
const STATE_LENGTH = 4

/**
 * Reads below a root folder, by default `/proc`.
 *
 * Reads synchronously: these files are in kernel memory, and the thread pool would cost ten times
 * as much as the read. A caller that reads thousands of them has to yield in between.
 */
export function procReader(root = '/proc'): ProcReader {
  return {
    text: (path) => unlessUnreadable(() => readFileSync(`${root}/${path}`, 'utf8')),
    listenerTable: (path) => unlessUnreadable(() => readListenerTable(`${root}/${path}`)),
    names: (path) => unlessUnreadable(() => readdirSync(`${root}/${path}`)),
    link: (path) => unlessUnreadable(() => readlinkSync(`${root}/${path}`)),
    kind: (path) => unlessUnreadable(() => kindOf(`${root}/${path}`)),
    head: (path, maxBytes) => unlessUnreadable(() => readHead(`${root}/${path}`, maxBytes)),
  }
}

function kindOf(path: string): 'file' | 'folder' | undefined {
  const stats = statSync(path)
  if (stats.isFile()) return 'file'
  return stats.isDirectory() ? 'folder' : undefined
}

/**
 * Reads at most the size that `fstat` reports, which is 0 for files such as `/proc/<pid>/environ`.
 */
function readHead(path: string, maxBytes: number): string | undefined {
  // Opening a device may have effects, and opening a pipe would block.
  if (kindOf(path) !== 'file') return undefined
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW)
  try {
    const stats = fstatSync(file)
    if (!stats.isFile()) return undefined
    const bytes = Buffer.allocUnsafe(Math.min(stats.size, maxBytes))
    return bytes.toString('utf8', 0, readSync(file, bytes))
  } finally {
    closeSync(file)
  }
}

/**
 * The kernel lists listening sockets before connections (see its `proc_net_tcp.rst`). 50,000
 * connections take 7 MB, so this function stops after the first chunk without a listening socket.
 */
function readListenerTable(path: string): string {
  const file = openSync(path, 'r')
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
    let text = ''
    let searchedTo = 0
    for (;;) {
      const size = readSync(file, chunk)
      if (size === 0) return text
      text += chunk.toString('latin1', 0, size)
      if (text.length - searchedTo < CHUNK_BYTES) continue
      if (!LISTENING.test(text.slice(searchedTo))) return text
      searchedTo = text.length - STATE_LENGTH
    }
  } finally {
    closeSync(file)
  }
}

function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    const isOfSystem = error instanceof Error && 'errno' in error && 'code' in error
    if (isOfSystem && !OWN_FAULTS.has(error.code)) return undefined
    throw error
  }
}
