/**
 * Runs the contract of engines on each supported release of etcd, with one and three members.
 *
 * @module
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { ROOT } from '@rollcall/runtime/testing'
import { ETCD_RELEASES, etcdPath } from '../../../scripts/programs/etcd.mjs'
import { provide } from '../../../scripts/programs/provide.mjs'
import type { Options } from './options.ts'

const MATRIX = ETCD_RELEASES.flatMap((release) => [1, 3].map((members) => ({ release, members })))
const ARGS = ['node_modules/vitest/vitest.mjs', 'run', '--project=etcd', '--retry=0']
const SUITE = 'packages/server/src/engines/etcd/engine.etcd.long.test.ts'

/** Runs the suite on each etcd, and returns whether all passed. */
export async function soakEtcd(_: Options, note: (line: string) => void): Promise<boolean> {
  if (!provide(ETCD_RELEASES.map((release) => `etcd-${release}`))) return false
  const failed: string[] = []
  for (const { release, members } of MATRIX) {
    const kind = `etcd ${release} of ${members}`
    note(`the contract on ${kind}`)
    const env = {
      ...process.env,
      ROLLCALL_ETCD_BIN: etcdPath(release),
      TEST_ETCD_MEMBERS: String(members),
    }
    const run = spawn(process.execPath, [...ARGS, SUITE], { cwd: ROOT, env, stdio: 'inherit' })
    const [code] = (await once(run, 'exit')) as [number | null]
    if (code !== 0) failed.push(kind)
  }
  if (failed.length > 0) note(`failed on ${failed.join(', ')}`)
  return failed.length === 0
}
