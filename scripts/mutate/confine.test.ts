import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { confine } from './confine.ts'

test.each(['127.0.0.1', 'localhost'])(
  'connects to %s only if its address is allowed',
  async (host) => {
    let accepted = 0
    await using server = createServer((socket) => socket.end(String((accepted += 1))))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo
    let isAllowed = false
    using _ = confine(() => isAllowed)

    await expect(connect({ host, port, family: 4 }).toArray()).rejects.toMatchObject({
      code: 'EACCES',
    })

    isAllowed = true
    expect(String(await connect({ host, port, family: 4 }).toArray())).toBe('1')
  },
)

test('refuses to listen on an address that is not allowed', () => {
  using _ = confine(() => false)

  expect(() => createServer().listen(0, '127.0.0.1')).toThrow('may not use 127.0.0.1')
  expect(() => createServer().listen({ host: '127.0.0.1', port: 0 })).toThrow('may not use')
})
