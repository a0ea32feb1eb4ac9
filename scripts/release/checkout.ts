/**
 * Reads the state of the checkout from git and from the disk.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'

/** The content of each file that git does not ignore, by its path below the root. */
export type Files = ReadonlyMap<string, Buffer>

/** Includes the changes and the files that are not committed yet. */
export function readFiles(): Files {
  const paths = git('ls-files', '-z', '--cached', '--others', '--exclude-standard')
    .split('\0')
    .filter((path) => path !== '' && existsSync(join(ROOT, path)))
  return new Map(paths.sort().map((path) => [path, readFileSync(join(ROOT, path))]))
}

export function headCommit(): string {
  return git('rev-parse', '--short', 'HEAD').trim()
}

export function hasUncommittedChanges(): boolean {
  return git('status', '--porcelain') !== ''
}

function git(...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: ROOT, encoding: 'utf8', maxBuffer: Infinity })
}
