/**
 * Finds the name of a process as `ps` and `ss` show it, and converts any text to a valid service
 * name.
 *
 * @module
 */

import { LIMITS, RESERVED_PREFIX } from '@rollcall/protocol'

/** The fallback name for a process whose name has no valid character. */
const UNNAMED = 'unnamed'

/** The kernel shortens process names to 15 bytes. */
const KERNEL_NAME_BYTES = 15

/**
 * Matches the kernel's name for a process of Node.js 22 or later, which does not identify the
 * program.
 */
const MAIN_THREAD = /(^|-)MainThread$/

/**
 * Converts any text to a valid name: replaces invalid characters with `-`, merges repeated `-` and
 * `.`, and removes punctuation at both ends. Idempotent.
 */
export function toName(text: string, maxLength: number = LIMITS.nameMaxLength): string {
  const legal = text.replaceAll(/[^A-Za-z0-9._:/-]+/g, '-')
  const short = trim(legal.replaceAll(/-{2,}/g, '-').replaceAll(/\.{2,}/g, '.'))
  return trim(short.slice(0, maxLength)) || UNNAMED
}

/** Like `toName`, but never returns a name under `infra.`, which is reserved for the registry. */
export function serviceName(processName: string): string {
  const name = toName(processName)
  return name.startsWith(RESERVED_PREFIX)
    ? toName(name.replace(RESERVED_PREFIX, RESERVED_PREFIX.replace('.', '-')))
    : name
}

/** A title with arguments, such as `node app.js -p secret`, but not `nginx: worker process`. */
const TITLE_WITH_ARGUMENTS = /^(\S*[^\s:])\s/

/** Further sources for the name of a process. */
export interface NamedBy {
  /** The first argument of the process, which the process may have overwritten with a title. */
  readonly title: string | undefined
  /** The file name of the process's executable. */
  readonly program: string | undefined
}

/**
 * Returns the kernel's name for a process. If the kernel has truncated the name, or only has a
 * thread name, returns the file name from the command line instead. Removes any arguments that the
 * process has put into its name.
 */
export function processName(kernelName: string, { title, program }: NamedBy): string {
  const withArguments = TITLE_WITH_ARGUMENTS.exec(kernelName)
  if (withArguments?.[1] !== undefined && program?.startsWith(kernelName) !== true) {
    return withArguments[1]
  }
  // A title may contain options after the name.
  const fileName = title?.split(' ', 1)[0]?.split('/').at(-1)
  if (fileName === undefined || fileName === '') return kernelName
  if (MAIN_THREAD.test(kernelName)) return fileName
  const isCut = Buffer.byteLength(kernelName) >= KERNEL_NAME_BYTES
  return isCut && fileName.startsWith(kernelName) ? fileName : kernelName
}

function trim(text: string): string {
  return text.replace(/^[-./:]+/, '').replace(/[-./:]+$/, '')
}
