/**
 * Nodes whose `--etcd` names the real `etcd grpc-proxy`, or nginx with `grpc_pass`.
 *
 * @module
 */

import { testSeed, until } from '@rollcall/runtime/testing'
import { EtcdMembers } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { BALANCER_NAMES, startBalancer } from '../robustness/faults/balancers.ts'
import { PAUSE_LEADER } from '../robustness/faults/fault.ts'
import { describeRun } from '../robustness/report/lines.ts'
import { run } from '../robustness/run.ts'
import { CatalogClient } from '../support/catalog-client.ts'
import { runCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

test.each(BALANCER_NAMES)(
  'behind %s, a lock is kept, and an abandoned lease expires',
  async (name) => {
    await using etcd = await EtcdMembers.start({ members: 3 })
    await using balancer = await startBalancer(name, etcd.endpoints)
    await using node = await startServer({ args: ['--etcd', balancer.url] })
    await using client = new CatalogClient(node.url)
    const server = ['--server', node.url]
    expect(await client.grant(5_000, 'abandoned')).toMatchObject({ kind: 'done' })

    const held = await runCli(['lock', 'x', '--ttl', '5s', ...server, '--', 'sleep', '15'])

    expect(held).toMatchObject({ code: 0 })
    await until(
      'it has expired',
      async () => (await client.leases('abandoned')).length === 0 || undefined,
    )
    const { stdout } = await runCli(['doctor', '--json', ...server])
    expect(stdout.includes('a paused leader')).toBe(name === 'grpc-proxy')
  },
)

test.each([
  ['grpc-proxy', ['kill member', 'kill node']],
  ['nginx', [PAUSE_LEADER]],
] as const)(
  'clients see a consistent history behind %s with the faults %j',
  async (balancer, only) => {
    const report = await run({ seed: testSeed(), lastsMs: 25_000, balancer, only, note: () => {} })

    const problems = report.findings.flatMap((finding) => finding.problems)
    const text = describeRun(report).join('\n')
    expect({ text, problems }).toEqual({ text, problems: [] })
    expect(report.faults).not.toEqual([])
  },
)
