import { API_BASE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { SECRET, startNode } from './testing/tls-node.ts'

test('nodes with only --peers link over TLS, and show each address with its scheme', async () => {
  const clusterSecret = SECRET
  const n1 = await startNode({ clusterSecret })
  const peers = n1.address
  const [n2, far] = await Promise.all([
    startNode({ id: 'n2', clusterSecret, peers }, false),
    startNode({ id: 'far', zone: 'far', clusterSecret, peers, tlsAllowPlain: true }),
  ])
  await n1.untilHas(`${API_BASE}/cluster/members`, `"http://${n2.address}"`)
  await n1.untilHas(`${API_BASE}/cluster/members`, `"https://${n1.address}"`)
  await n1.untilHas(`${API_BASE}/cluster`, `"https://${far.address}"`)
  const both = `["https://${far.address}","http://${far.address}"]`
  await far.untilHas(`${API_BASE}/services/infra.discovery`, both)
  expect((await far.read('/discovery/nodes')).split(far.address)).toHaveLength(2)
  expect([...n1.lines, ...n2.lines, ...far.lines].join()).not.toMatch(/not encrypted|refused/)
})
