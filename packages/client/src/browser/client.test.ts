import { instanceOf, StandIn } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { json } from '../testing/stand-in.ts'
import { connect } from './index.ts'

const at = { service: 'orders', id: 'a' }
const PATH = '/registry/v1/services/orders/instances/a'

test.each([
  [undefined, PATH],
  ['/', PATH],
  ['/ops/registry/', `/ops/registry${PATH}`],
  ['..', `/tools${PATH}`],
])('with the server %j, a page calls %s on its own origin', async (server, path) => {
  await using far = await StandIn.open((_, response) => json(response, 200, instanceOf()))
  vi.stubGlobal('location', { href: `${far.url}/tools/ui/index.html?a=b#c` })
  try {
    await using registry = connect(server === undefined ? {} : { server })
    expect(await registry.client.instance(at)).toEqual(instanceOf())
    expect(far.seen[0]?.target).toBe(path)
  } finally {
    vi.unstubAllGlobals()
  }
})

test.each([undefined, '/', '127.0.0.1:80', 'registry'])(
  'rejects the server %j where it is not a URL',
  (server) => {
    expect(() => connect(server === undefined ? {} : { server })).toThrow(
      expect.objectContaining({ code: 'invalid_argument' }),
    )
  },
)

test('throws the error of an invalid header, without a retry', async () => {
  await using far = await StandIn.open((_, response) => json(response, 200, {}))
  await using registry = connect({ server: far.url })
  const put = registry.client.kv.put('a', 'b', { idempotencyKey: 'a\nb' })
  await expect(put).rejects.toBeInstanceOf(TypeError)
  expect(far.seen).toEqual([])
})

test('rejects a wrong timeoutMs, as in Node.js', () => {
  expect(() => connect({ server: 'http://127.0.0.1:1', timeoutMs: 0 })).toThrow(
    '"timeoutMs" must be a positive number, not 0.',
  )
})
