/**
 * The probes stop a rollout at a node whose member has not rejoined, and keep service discovery
 * reachable without a majority.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, REPEATED } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'

const IDS = ['n1', 'n2', 'n3']
/** The test starts a node eleven times, which takes up to a minute each on a busy machine. */
const TIMEOUT_MS = 900_000
const BROKEN = { args: ['--etcd-bin', '/nonexistent/etcd'] }

test(
  'only a node whose member is missing from a working catalog fails the probe of a rollout',
  async () => {
    await using nodes = new MemberNodes({ ROLLCALL_CLUSTER_SECRET: 'the-secret-of-three-nodes' })
    const join = await nodes.listOf(IDS)
    const probe = (id: string, query: string) =>
      call(`${nodes.server(id).url}/readyz?${query}`, REPEATED)
    const untilPasses = (id: string, query: string) =>
      until(
        `${id} passes ${query}`,
        async () => (await probe(id, query)).status === 200 || undefined,
      )
    await nodes.startAll(IDS)
    for (const id of IDS) await untilPasses(id, 'catalog=1')

    // The node serves the catalog through the others, but no further node may stop.
    await nodes.server('n3').stop()
    await nodes.start('n3', { join, ...BROKEN })
    expect((await probe('n3', 'rollout=1')).status).toBe(503)
    await nodes.putSoon('n3', 'a')
    for (const query of ['rollout=1', 'catalog=1']) {
      expect(await probe('n3', query)).toMatchObject({
        status: 503,
        text: expect.stringMatching(/"part":"member".*nonexistent/),
      })
    }
    expect((await probe('n3', '')).status).toBe(200)

    // Each node may stop as soon as the previous one passes.
    for (const id of ['n3', 'n2', 'n1']) {
      await nodes.server(id).stop()
      await nodes.start(id, { join })
      await untilPasses(id, 'rollout=1')
      expect((await nodes.clusterOf(id)).catalog?.member?.state).toBe('running')
    }
    for (const id of IDS) expect(nodes.server(id).stderr.join()).not.toContain('members recover')

    // The last node stays in traffic.
    await Promise.all(['n2', 'n3'].map((id) => nodes.server(id).kill9()))
    const statuses = new Set<number>()
    await until('n1 advises a recovery', async () => {
      statuses.add((await probe('n1', 'rollout=1')).status)
      return (await probe('n1', 'catalog=1')).text.includes('members recover') || undefined
    })
    expect([...statuses]).toEqual([200])

    // While n2 is down, a rollout must not get past a new n3 that cannot join, or it would stop n1.
    const stranger = { env: { ROLLCALL_CLUSTER_SECRET: 'the-secret-of-another-cluster' } }
    for (const mistake of [BROKEN, stranger]) {
      await nodes.start('n3', { join, ...mistake })
      await nodes.logged('n3', 'fails the probe of a rollout')
      expect((await probe('n3', 'rollout=1')).status).toBe(503)
      expect((await probe('n1', 'rollout=1')).text).toBe('{"status":"ok"}')
      await nodes.server('n3').stop()
    }

    // After a restart, the last node returns to traffic, and does not keep another node out of it.
    await nodes.server('n1').stop()
    await nodes.start('n1', { join })
    await untilPasses('n1', 'rollout=1')
    expect((await probe('n1', 'rollout=1')).text).toContain('"hasJoined":false')
    await nodes.start('n3', { join, ...BROKEN })
    await untilPasses('n3', 'rollout=1')
    expect((await probe('n1', 'catalog=1')).status).toBe(503)
  },
  TIMEOUT_MS,
)
