import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { formatOfWholeList } from './formats.ts'
import { listAt, register } from './testing/calls.ts'

const APISIX = { 'user-agent': 'lua-resty-http/0.16.1 (Lua) ngx_lua/10026' }

test('APISIX gets a numeric weight for each instance, and other clients get strings', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  t.cluster.hidesOthers = true
  await register(t, { instanceId: 'a', metadata: { weight: '20', port: '80' } })
  await register(t, { instanceId: 'b', metadata: { weight: 'heavy' } })
  await register(t, { instanceId: 'c', metadata: {} })
  const body = { addresses: ['http://10.0.0.4:80'], weight: 10 }
  await t.api('PUT /services/orders/instances/d', { body })
  const metadataFor = async (headers: Record<string, string>) =>
    (await listAt(t, 'apps', headers)).instances.map((instance) => instance['metadata'])

  const numbers = [{ weight: 20, port: '80' }, { weight: 1 }, { weight: 1 }, { weight: 10 }]
  expect(await metadataFor(APISIX)).toEqual(numbers)
  expect(await metadataFor({ 'user-agent': 'go-eureka-client' })).toEqual([
    { weight: '20', port: '80' },
    { weight: 'heavy' },
    { '@class': 'java.util.Collections$EmptyMap' },
    { weight: '10' },
  ])
  expect(await metadataFor(APISIX)).toEqual(numbers)
})

test('a Lua client that does not accept JSON gets XML', () => {
  expect(formatOfWholeList(APISIX).type).toBe('application/xml')
})
