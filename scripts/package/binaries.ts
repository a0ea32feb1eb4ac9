/**
 * Reads what a program or library needs from the system, and changes the paths that it has built in.
 *
 * @module
 */

import { output, PackagingError } from './tools.ts'

export interface Needs {
  /** The shared libraries that are not part of glibc. */
  readonly libraries: readonly string[]
  /** The versions of glibc's symbols, such as `2.28`. */
  readonly glibcVersions: readonly string[]
}

const OF_GLIBC = /^(?:lib(?:c|m|dl|rt|pthread|resolv|util)\.so|ld-linux)/

export function needsOf(file: string): Needs {
  return parseNeeds(output(['readelf', '--wide', '--dynamic', '--version-info', file]))
}

/** Parses the output of `readelf --dynamic --version-info`. */
export function parseNeeds(text: string): Needs {
  const matches = (pattern: RegExp): string[] =>
    [...text.matchAll(pattern)].map(([, found = '']) => found)
  // A library such as libgcc also defines versions with glibc's names, in an earlier section.
  const [, needed = ''] = text.split('Version needs section')
  return {
    libraries: matches(/\(NEEDED\).*\[(.+)\]/g).filter((name) => !OF_GLIBC.test(name)),
    glibcVersions: needed.match(/(?<=Name: GLIBC_)\d[\d.]*/g) ?? [],
  }
}

/**
 * Returns the oldest glibc on which all binaries run. Throws if a binary needs a library that is
 * neither part of glibc nor among the `included` ones.
 */
export function oldestGlibc(binaries: readonly Needs[], included: readonly string[]): string {
  const foreign = binaries
    .flatMap(({ libraries }) => libraries)
    .filter((name) => !included.includes(name))
  if (foreign.length > 0) {
    throw new PackagingError(
      `The package would need ${[...new Set(foreign)].join(', ')} from the system. Add each library to those of the included Node.js.`,
    )
  }
  return binaries
    .flatMap(({ glibcVersions }) => glibcVersions)
    .reduce((newest, one) =>
      one.localeCompare(newest, 'en', { numeric: true }) > 0 ? one : newest,
    )
}

/**
 * Replaces a folder in the C strings of a binary. Each string is padded with zeros to its former
 * length, so that no offset changes.
 */
export function replacePrefix(binary: Buffer, from: string, to: string): void {
  if (Buffer.byteLength(to) > Buffer.byteLength(from)) {
    throw new PackagingError(`"${to}" does not fit in place of "${from}"; build in a longer path.`)
  }
  for (let start = binary.indexOf(from); start !== -1;) {
    const end = binary.indexOf(0, start)
    const text = binary.toString('utf8', start, end).replaceAll(from, to)
    binary.fill(0, start, end).write(text, start)
    start = binary.indexOf(from, end)
  }
}
