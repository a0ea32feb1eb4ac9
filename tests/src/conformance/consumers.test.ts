/** The SDK, the `consul` command and `dig` use one service at two nodes, and each node finds all. */

import { connect, RollcallClient } from '@rollcall/client'
import { Child, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { findProgram } from '../../../scripts/programs/conda.ts'
import { startServer } from '../support/spawn-server.ts'
import { commandOf } from './dns/resolvers.ts'
import { becomes } from './steps.ts'

test('real clients of three protocols are the consumers of a service', async () => {
  await using n1 = await startServer({ args: ['--id', 'n1'] })
  const args = ['--id', 'n2', '--peers', n1.http, '--dns', '127.0.0.1:0']
  await using n2 = await startServer({ args })
  const listening = /"address":"127\.0\.0\.1:(\d+)".*listening for DNS/
  const dnsPort = await until('DNS listens', () => listening.exec(n2.stderr.join('\n'))?.[1])
  await using first = new RollcallClient({ servers: [n1.url], observer: true })
  await using second = new RollcallClient({ servers: [n2.url], observer: true })
  await first.register({ service: 'orders', id: 'a' }, { addresses: ['http://127.0.0.8:80'] })
  await first.register({ service: 'reports', id: 'a' }, { addresses: ['http://127.0.0.9:80'] })

  await using registry = connect({ server: n1.url })
  await registry.service('orders').pick()
  await registry.register('billing', { address: 'http://127.0.0.7:80' })
  await using _ = new Child({
    program: (await findProgram('consul')).path,
    args: ['watch', `-http-addr=${n2.http}`, '-type=service', '-service=ORDERS', 'true'],
  })
  const [program = '', ...before] = await commandOf('bind9-dnsutils', 'usr/bin/dig')
  const query = ['-r', '-b', '127.0.0.9', '-p', dnsPort, '@127.0.0.1', 'orders.service.rollcall']
  await new Child({ program, args: [...before, ...query] }).succeed()

  const seenBy = async (client: RollcallClient) =>
    (await client.consumers('orders')).consumers
      .map(({ protocol, services, by, watching }) =>
        [protocol, services[0]?.service, by, watching].join(' '),
      )
      .sort()
  const all = ['consul   true', 'dns reports address false', 'native billing name true']
  for (const client of [first, second]) await becomes(() => seenBy(client), all)

  await n2.kill9()
  const { nodes, total } = await first.consumers('orders')
  expect([total, nodes[1]?.failure]).toEqual([1, expect.stringContaining('n2 is not')])
})
