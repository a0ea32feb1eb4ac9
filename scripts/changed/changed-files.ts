/**
 * Asks git which files `npm run check:changed` checks.
 *
 * @module
 */

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { isAbsolute, relative, resolve } from 'node:path'

export interface Changes {
  /** Relative to the root, and sorted. Includes deleted files, and both names of a renamed file. */
  readonly files: readonly string[]
  /** Says which changes these are. Follows the word "Files". */
  readonly origin: string
}

/** A mistake in the arguments, or a failure of git. The message is complete without a stack. */
export class UsageError extends Error {
  override name = 'UsageError'
}

const OUTPUT_MAX_BYTES = 64 * 1_024 * 1_024
const UNTRACKED = ['ls-files', '-z', '--others', '--exclude-standard']

/**
 * Returns the uncommitted changes, and those of the commits that the upstream branch lacks. A branch
 * without an upstream is compared with `main`. If that finds nothing, returns the last commit.
 */
export function pendingChanges(root: string): Changes {
  const base = ['@{upstream}', 'main'].find((ref) => isCommit(root, ref)) ?? 'HEAD'
  const { files } = changesSince(root, base)
  const name = base === '@{upstream}' ? 'the upstream branch' : base
  if (files.length > 0) return { files, origin: `changed since ${name}` }
  const lastCommit = ['show', '-z', '--name-only', '--no-renames', '--first-parent', '--format=']
  return { files: sorted(listed(root, lastCommit)), origin: 'changed in the last commit' }
}

/** Returns what has changed, committed or not, since this branch and `ref` diverged. */
export function changesSince(root: string, ref: string): Changes {
  if (!isCommit(root, ref)) throw new UsageError(`"${ref}" is not a commit, branch or tag.`)
  const base = git(root, ['merge-base', ref, 'HEAD']).trim()
  const tracked = listed(root, ['diff', '-z', '--name-only', '--no-renames', base, '--'])
  return { files: sorted([...tracked, ...listed(root, UNTRACKED)]), origin: `changed since ${ref}` }
}

/** Returns the files at or below these absolute paths, whether they have changed or not. */
export function filesAt(root: string, paths: readonly string[]): Changes {
  const files = paths.flatMap((path) => {
    const inRoot = relative(root, path) || '.'
    if (inRoot.startsWith('..') || isAbsolute(inRoot)) {
      throw new UsageError(`${path} is outside of the repository.`)
    }
    const found = listed(root, ['--literal-pathspecs', ...UNTRACKED, '--cached', '--', inRoot])
    if (found.length > 0) return found
    const reason = existsSync(resolve(root, inRoot))
      ? 'is empty or ignored by git'
      : 'does not exist'
    throw new UsageError(`${inRoot} ${reason}.`)
  })
  return { files: sorted(files), origin: 'named' }
}

/** Returns the files that git tracks or would add. */
export function allFiles(root: string): readonly string[] {
  return filesAt(root, [root]).files.filter((file) => existsSync(resolve(root, file)))
}

function isCommit(root: string, ref: string): boolean {
  const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${ref}^{commit}`]
  return spawnSync('git', args, { cwd: root }).status === 0
}

function listed(root: string, args: readonly string[]): string[] {
  return git(root, args)
    .split('\0')
    .filter((file) => file !== '')
}

function git(root: string, args: readonly string[]): string {
  const options = { cwd: root, encoding: 'utf8', maxBuffer: OUTPUT_MAX_BYTES } as const
  const { status, stdout, stderr, error } = spawnSync('git', args, options)
  if (status === 0) return stdout
  throw new UsageError(`"git ${args.join(' ')}" failed. ${error?.message ?? stderr}`.trim())
}

function sorted(files: readonly string[]): string[] {
  return [...new Set(files)].sort()
}
