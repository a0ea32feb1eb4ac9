/**
 * Starts the command with less CPU time, for `.ci/run`. The long run starts thousands of processes that
 * live for seconds, and most of its CPU time is their startup. `npm test` and the release always use the
 * product's own options.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { START_OPTIONS } from '../../../packages/cli/bin/v8-options.js'

const V8_OPTIONS = [
  // With these, a node need not start a second time.
  ...START_OPTIONS,
  '--min-semi-space-size=16',
  '--max-semi-space-size=16',
  '--initial-old-space-size=128',
  '--no-maglev',
  '--single-threaded',
]

/** Returns the options of Node.js for a process with this environment. */
export function leanOptions(env: Readonly<Record<string, string | undefined>>): string[] {
  // A test that limits or measures the memory sets `NODE_OPTIONS`.
  if (process.env['TEST_LEAN'] === undefined || env['NODE_OPTIONS'] !== undefined) return []
  return [...V8_OPTIONS, `--snapshot-blob=${startupSnapshot()}`]
}

/**
 * Returns the snapshot of an empty program. The Node.js of conda-forge has no snapshot of its own, and
 * would compile its built-in modules at each start.
 */
function startupSnapshot(): string {
  const build = JSON.stringify([process.execPath, process.version, V8_OPTIONS])
  const folder = join(ROOT, '.cache/test')
  const path = join(folder, `${createHash('sha256').update(build).digest('hex').slice(0, 16)}.blob`)
  if (existsSync(path)) return path
  // Several workers may build it at once.
  const [script, fresh] = [`${path}.${process.pid}.cjs`, `${path}.${process.pid}`]
  mkdirSync(folder, { recursive: true })
  writeFileSync(script, '')
  const args = [...V8_OPTIONS, `--snapshot-blob=${fresh}`, '--build-snapshot', script]
  execFileSync(process.execPath, args, { env: {} })
  rmSync(script)
  renameSync(fresh, path)
  return path
}
