/**
 * Finds the memory limit that Linux's control groups put on this process. Node.js reads only the
 * process's own group, and so misses a limit on the slice that contains a systemd unit.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { tryOr } from '@rollcall/runtime'

/** The line of `/proc/self/cgroup`, the mount point and the files with limits, for versions 2 and 1. */
const HIERARCHIES = [
  { line: /^0::(\/.*)$/m, mount: '/sys/fs/cgroup', files: ['memory.max', 'memory.high'] },
  {
    line: /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(\/.*)$/m,
    mount: '/sys/fs/cgroup/memory',
    files: ['memory.limit_in_bytes'],
  },
] as const

/**
 * Returns the lowest limit of this process's group and of the groups above it, in bytes, or infinity.
 * `read` returns the text of a file, or an empty text if it cannot be read.
 */
export function groupMemoryLimit(read: (path: string) => string = readText): number {
  const groups = read('/proc/self/cgroup')
  const paths = HIERARCHIES.flatMap(({ line, mount, files }) =>
    withAncestors(line.exec(groups)?.[1]).flatMap((group) =>
      files.map((file) => `${mount}${group}/${file}`),
    ),
  )
  // A group without a limit has the text "max", or in version 1 a huge number.
  return Math.min(...paths.map((path) => Number(read(path))).filter((bytes) => bytes > 0))
}

/** Returns the paths from the root, which is the empty path, down to the group. */
function withAncestors(group: string | undefined): string[] {
  const names = group?.split('/').filter((name) => name !== '')
  // With "..", the process is outside the part of the hierarchy that it can see.
  if (!names || names.includes('..')) return []
  return ['', ...names.map((_, at) => `/${names.slice(0, at + 1).join('/')}`)]
}

function readText(path: string): string {
  return tryOr('', () => readFileSync(path, 'utf8'))
}
