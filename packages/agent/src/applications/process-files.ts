/**
 * Reads files as another process sees them, even if that process runs in a container.
 *
 * @module
 */

import { posix } from 'node:path'
import type { ProcReader } from '../survey/proc-reader.ts'

/**
 * Limits for resolving a path: the kernel's limit on symbolic links, and a limit on path segments.
 */
const LINKS_MAX = 40
const STEPS_MAX = 256

/** Enough for a `package.json`, a manifest or a file of arguments. */
const FILE_MAX_BYTES = 262_144

/** The files of one process. Paths are absolute, or relative to the process's working directory. */
export class ProcessFiles {
  readonly #proc: ProcReader
  readonly #root: string
  readonly #cwd: string

  constructor(proc: ProcReader, pid: number) {
    this.#proc = proc
    this.#root = `${pid}/root`
    this.#cwd = proc.link(`${pid}/cwd`)?.replace(/ \(deleted\)$/, '') ?? '/'
  }

  /**
   * Returns the absolute path with symbolic links resolved. The file need not exist. Links are
   * resolved here, because the kernel would resolve an absolute link from the agent's root instead
   * of the process's root.
   */
  resolve(path: string): string {
    const rest = posix.resolve(this.#cwd, path.replaceAll('\0', '')).split('/', STEPS_MAX)
    let resolved = '/'
    let links = 0
    for (let part = rest.shift(); part !== undefined; part = rest.shift()) {
      const next = posix.join(resolved, part)
      const isLinkable = next !== '/' && links < LINKS_MAX
      const target = isLinkable ? this.#proc.link(this.#root + next) : undefined
      if (target === undefined) {
        resolved = next
        continue
      }
      links += 1
      if (target.startsWith('/')) resolved = '/'
      rest.unshift(...target.split('/', STEPS_MAX))
    }
    return resolved
  }

  kind(path: string): 'file' | 'folder' | undefined {
    return this.#proc.kind(this.#root + this.resolve(path))
  }

  /** Reads the start of a regular file. */
  text(path: string): string | undefined {
    return this.#proc.head(this.#root + this.resolve(path), FILE_MAX_BYTES)
  }

  names(path: string): readonly string[] {
    return this.#proc.names(this.#root + this.resolve(path)) ?? []
  }
}
