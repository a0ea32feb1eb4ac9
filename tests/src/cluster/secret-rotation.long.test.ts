/**
 * A cluster changes its secret with two rolling restarts, while clients write.
 *
 * @module
 */

import { start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { etcdProgram, type EtcdRelease } from '../../../scripts/programs/etcd.mjs'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const OLD = 'the-secret-that-has-leaked'
const NEW = 'the-secret-that-replaces-it'
/** Each release of etcd verifies certificates with its own version of Go. */
const RELEASES: Readonly<Record<string, EtcdRelease>> = { n1: '3.4', n2: '3.5', n3: '3.4' }
const WRITE_EVERY_MS = 100
const IDS = Object.keys(RELEASES)

function envOf(id: string, secret: string, oldSecret?: string): Record<string, string> {
  return {
    ROLLCALL_ETCD_BIN: etcdProgram(RELEASES[id]).path,
    ROLLCALL_CLUSTER_SECRET: secret,
    ...(oldSecret !== undefined && { ROLLCALL_OLD_CLUSTER_SECRET: oldSecret }),
  }
}

test('three members change their secret under writes, and then refuse the old one', async () => {
  await using nodes = new MemberNodes()
  await nodes.start('n1', { env: envOf('n1', OLD) })
  await Promise.all(['n2', 'n3'].map((id) => nodes.start(id, { env: envOf(id, OLD) })))
  await nodes.untilVoters('n1', 3)

  const running = new Set(IDS)
  const written: { readonly id: string; readonly key: string }[] = []
  const writer = start({
    async run(signal) {
      for (let count = 0; await systemClock.sleep(WRITE_EVERY_MS, signal); count += 1) {
        const [id = '', key] = [[...running][count % running.size], `key/${count}`]
        // The node may stop during the request.
        const status = await nodes.put(id, key, key).catch(() => undefined)
        if (status === 200) written.push({ id, key })
      }
    },
  })
  const untilAllWrite = async () => {
    const since = written.length
    await until(`${[...running].join(', ')} accept writes`, () => {
      const ids = new Set(written.slice(since).map(({ id }) => id))
      return [...running].every((id) => ids.has(id)) || undefined
    })
  }
  const restartAll = async (oldSecret?: string) => {
    for (const id of IDS) {
      running.delete(id)
      await nodes.server(id).stop()
      await untilAllWrite()
      await nodes.start(id, { env: envOf(id, NEW, oldSecret) })
      running.add(id)
      await untilAllWrite()
      await until(`${id} is connected to its peers`, async () => {
        return (await nodes.clusterOf(id)).instances.alive === 3 || undefined
      })
    }
  }
  const doctor = async () => (await runCli(['doctor', '--server', nodes.server('n1').url])).stdout

  try {
    await restartAll(OLD)
    expect(await doctor()).toContain('still accepts the old cluster secret')
    await restartAll()
    expect(await doctor()).not.toContain('old cluster secret')
  } finally {
    await writer[Symbol.asyncDispose]()
  }
  const keys = written.map(({ key }) => key)
  expect(await Promise.all(keys.map((key) => nodes.read('n3', key)))).toEqual(keys)
  const logs = IDS.flatMap((id) => nodes.server(id).stderr).join('\n')
  expect(logs).not.toContain('--cluster-secret')

  const env = { ROLLCALL_CLUSTER_SECRET: OLD }
  await using late = await startServer({ args: ['--id', 'n4', '--peers', nodes.httpOf('n1')], env })
  await until('the node with the old secret is refused', () =>
    late.stderr.find((line) => line.includes('different values of --cluster-secret')),
  )
})
