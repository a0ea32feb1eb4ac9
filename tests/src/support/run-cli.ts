/**
 * Runs the built `rollcall` command in a separate process.
 *
 * @module
 */

import { Child } from '@rollcall/runtime/testing'
import { leanOptions } from './lean-start.ts'

export const COMMAND = 'packages/cli/bin/rollcall.js'

type Env = Readonly<Record<string, string | undefined>>

/** The exit code and the output of a command. */
export interface CliResult {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

/** Starts a command that runs until it is stopped. `command`: the path of that of another release. */
export function startCli(
  args: readonly string[],
  env: Env = {},
  {
    command = COMMAND,
    openFilesMax,
  }: { readonly command?: string; readonly openFilesMax?: number } = {},
): Child {
  return new Child({ args: [...leanOptions(env), command, ...args], env, openFilesMax })
}

/** Runs a command to its end. */
export async function runCli(args: readonly string[], env: Env = {}): Promise<CliResult> {
  await using child = startCli(args, env)
  const { code } = await child.waitForEnd()
  return { code, stdout: child.stdout.join('\n'), stderr: child.stderr.join('\n') }
}

/** Runs a command with `--json` that must succeed, and parses its output. */
export async function runCliJson<T>(args: readonly string[], env: Env = {}): Promise<T> {
  const { code, stdout, stderr } = await runCli([...args, '--json'], env)
  if (code !== 0) throw new Error(`rollcall ${args.join(' ')} ended with ${code}: ${stderr}`)
  return JSON.parse(stdout) as T
}
