import { expect, test } from 'vitest'
import { CallRule } from '../../security/index.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../testing/index.ts'
import { createDirectory } from '../../testing/protocols/sentinel-harness.ts'
import { callRefusal, SentinelCallers } from './callers.ts'
import { Origins } from './origin.ts'

/** Both machines have this address, as with the bridge of Docker. */
const BRIDGE = '172.17.0.1'

test.for([
  [[], ['n1']],
  [[BRIDGE], ['n1', 'n2']],
] as const)(
  'with the networks %j, %j call the clients that report an address of the machine of n1',
  async ([networks, callingNodes]) => {
    const { plane: instances, clock } = setUpPlane()
    await using store = await setUpCatalog({ clock })
    const settings = { networks, trustedProxies: [], listensOnlyOnLoopback: false, registry: [] }
    const ruleOf = (machine: string) =>
      new CallRule({ ...settings, machine, ownAddresses: [BRIDGE] })
    const origins = new Origins(() => ruleOf('n1'), [''])
    const directory = createDirectory({ instances, catalog: store.catalog, clock, origins })
    for (let port = 8719; port < 8739; port++) {
      const heartbeat = { app: 'shop', ip: BRIDGE, port, hostname: 'n1', appType: 0, version: '' }
      directory.beat(heartbeat, '127.0.0.1')
    }
    const live = ['n1', 'n2'].map((id) => ({ id, machine: id, isStale: false }))
    const called = new SentinelCallers({ node: 'n2', nodes: { live }, directory, origins }).all(
      'shop',
    )

    expect([...new Set(called.map(({ node }) => node))].sort()).toEqual(callingNodes)
    expect(called.flatMap((one) => callRefusal(ruleOf(one.node), one) ?? [])).toEqual([])
  },
)
