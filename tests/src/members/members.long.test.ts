/**
 * Members of etcd that leave, stop and return, in a cluster whose nodes run them.
 *
 * @module
 */

import { rm } from 'node:fs/promises'
import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { call } from '../support/http.ts'
import type { MemberNodes } from '../support/member-nodes.ts'
import { untilMetric } from '../support/metrics.ts'
import { runCli } from '../support/run-cli.ts'
import { startThree } from '../support/three-members.ts'

/** The tests use one cluster, one after the other. Each leaves three members that run. */
describe('three nodes', () => {
  let nodes: MemberNodes
  let failed: string | undefined

  beforeAll(async () => {
    nodes = await startThree()
    return () => nodes[Symbol.asyncDispose]()
  })

  beforeEach(({ task, onTestFailed }) => {
    const problem = `After the failure of "${failed}", the state of the cluster is unknown.`
    if (failed !== undefined) throw new Error(problem)
    onTestFailed(() => {
      failed = task.name
    })
  })

  test('a node can hand the leadership over, leave, and join again', async () => {
    const { url } = nodes.server('n2')
    const next = (await nodes.clusterOf('n2')).catalog?.leader === 'n3' ? 'n2' : 'n3'
    expect(await runCli(['members', 'transfer', next, '--server', url])).toMatchObject({
      code: 0,
      stdout: `${next} leads the catalog.`,
    })
    expect((await runCli(['members', 'remove', 'n1', '--server', url])).code).toBe(0)
    await nodes.untilVoters('n2', 2)
    await nodes.server('n1').kill9()
    await rm(nodes.dataOf('n1'), { recursive: true })
    await nodes.start('n1', { join: nodes.httpOf('n2') })
    await nodes.untilVoters('n2', 3)
  })

  test('stopped members count, also on a node without a member and after a restart', async () => {
    await nodes.start('n4', { hasMember: false })
    await nodes.untilVoters('n1', 3)
    await until('n4 has joined', async () => (await nodes.clusterOf('n4')).catalog?.clusterToken)
    await Promise.all(['n2', 'n3'].map((id) => nodes.server(id).stop()))
    await Promise.all(['n1', 'n4'].map((id) => nodes.server(id).stop()))
    const left = await Promise.all([nodes.start('n1'), nodes.start('n4', { hasMember: false })])
    for (const { url } of left) {
      await untilMetric(url, 'rollcall_members_alive', 2)
      await untilMetric(url, 'rollcall_members', 4)
      expect((await call(`${url}/readyz?catalog=1`)).status).toBe(503)
      expect((await call(`${url}${API_BASE}/doctor`)).text).toMatch(
        /no heartbeats from n2 or n3.*Check that n2 and n3 are running/,
      )
    }
    expect((await nodes.clusterOf('n4')).catalog).toMatchObject({ voters: 3, faultTolerance: 0 })
    await Promise.all(['n2', 'n3'].map((id) => nodes.start(id)))
    await nodes.untilVoters('n1', 3)
  })
})
