/**
 * OpenTofu, with its state in the registry. Its resources are built in, so it needs no provider.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import type { Child } from '@rollcall/runtime/testing'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { REGISTRY, type Site } from './site.ts'

export const TOFU_STATE = 'tofu/shop'
export const TOFU_LOCK = `${TOFU_STATE}/.lock`

export interface Tofu {
  start(...args: readonly string[]): Child
  /** Lets the first `apply` end, which holds the lock until then. */
  finish(): Promise<void>
}

/** The state contains an output of `bytes` spaces. */
export async function prepareTofu(site: Site, bytes: number): Promise<Tofu> {
  const { path: program } = await findProgram('tofu')
  const finished = site.path('finished')
  const wait = { command: `until [ -e '${finished}' ]; do sleep 0.2; done` }
  await site.file('tofu/main.tf.json', {
    terraform: { backend: { consul: { address: REGISTRY, path: TOFU_STATE } } },
    resource: { terraform_data: { slow: { provisioner: [{ 'local-exec': wait }] } } },
    // A literal of this size takes seconds to parse.
    output: { large: { value: `\${format("%${bytes}s", "")}`, sensitive: true } },
  })
  const env = { CHECKPOINT_DISABLE: '1', TF_INPUT: '0', TF_CLI_ARGS: '-no-color' }
  const start = (...args: readonly string[]): Child =>
    site.start([program, `-chdir=${site.path('tofu')}`, ...args], env)
  await start('init').succeed()
  return { start, finish: () => writeFile(finished, '') }
}
