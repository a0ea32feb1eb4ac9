// @ts-check
/**
 * Runs one step of a script and prints a line with its result and duration.
 *
 * The `.mjs` scripts run before any package is installed. So they are plain JavaScript and import
 * only Node modules, and unlike the rest of the project they use the system clock directly.
 *
 * @module
 */
import { spawnSync } from 'node:child_process'
import { performance } from 'node:perf_hooks'
import { fileURLToPath } from 'node:url'

/** The folder of the checkout, without a slash at its end. */
export const ROOT = fileURLToPath(new URL('../..', import.meta.url)).replace(/[/\\]$/, '')

// The output of a failed install or build can be long, and its first lines matter.
const OUTPUT_MAX_BYTES = 64 * 1024 * 1024

/** A failed step, whose error has already been printed. */
export class StepFailure extends Error {
  /** @override */
  name = 'StepFailure'
}

/**
 * @typedef {object} Step
 * @property {string} name One word, at the start of the line.
 * @property {string} doing A description, shown while the step runs.
 * @property {string} command
 * @property {readonly string[]} args
 * @property {string} advice What to do when it fails.
 */

/**
 * Runs a step in the root of the checkout. If the command fails, prints its output and throws
 * `StepFailure`.
 *
 * @param {Step} step
 */
export function runStep({ name, doing, command, args, advice }) {
  const sinceMs = performance.now()
  process.stdout.write(`${name}: ${doing} …`)
  const run = spawnSync(command, args, {
    cwd: ROOT,
    encoding: 'utf8',
    // On Windows, npm is a batch file.
    shell: process.platform === 'win32' && command === 'npm',
    maxBuffer: OUTPUT_MAX_BYTES,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const took = formatSeconds(performance.now() - sinceMs)
  if (run.status === 0) {
    process.stdout.write(` done in ${took}\n`)
    return
  }
  process.stdout.write(` failed after ${took}\n`)
  const output = [run.stdout, run.stderr].filter((text) => Boolean(text)).join('')
  if (output !== '') process.stderr.write(output.endsWith('\n') ? output : `${output}\n`)
  const end = run.error?.message ?? `it ended with ${run.signal ?? `exit code ${run.status}`}`
  process.stderr.write(`${name}: "${[command, ...args].join(' ')}" failed: ${end}.\n${advice}\n`)
  throw new StepFailure(`${name} failed`)
}

/**
 * Formats a duration.
 *
 * @param {number} durationMs
 */
export function formatSeconds(durationMs) {
  return `${(durationMs / 1000).toFixed(1)} s`
}
