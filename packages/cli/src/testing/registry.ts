/**
 * Runs command lines against a real registry in this process, with a fake clock.
 *
 * @module
 */

import { setUpApp, type AppHarness, type AppSetUp } from '@rollcall/server/testing'
import { begin, run, type Run, type RunOptions } from './run.ts'

export interface Registry extends AsyncDisposable {
  readonly t: AppHarness
  readonly url: string
  /** Runs a command line to its end. */
  readonly run: (argv: readonly string[], options?: RunOptions) => ReturnType<typeof run>
  /** Starts a command line. */
  readonly begin: (argv: readonly string[], options?: RunOptions) => Run
}

/** Opens a registry on loopback, of one node or of three. */
export async function openRegistry({
  nodes = 1,
  ...access
}: {
  nodes?: 1 | 3
  fronts?: NonNullable<AppSetUp['fronts']>
  access?: string
  memoryOf?: NonNullable<AppSetUp['memoryOf']>
  sentinelHistory?: { store: string }
} = {}): Promise<Registry> {
  const t = await setUpApp({ ...access, limits: { bodyMaxBytes: 1_024 * 1_024 } })
  if (nodes === 1) for (const id of ['n2', 'n3']) t.cluster.removeMember(id)
  const { url } = await t.listen()
  const at = (options: RunOptions = {}): RunOptions => ({
    ...options,
    env: { ROLLCALL_SERVER: url, ...options.env },
  })
  return {
    t,
    url,
    run: (argv, options) => t.withTurns(run(argv, at(options))),
    begin: (argv, options) => begin(argv, at(options)),
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}
