import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, test } from 'vitest'
import { Connection, mustSucceed } from './connection.ts'

/** A server that answers each request with the result of `answer`. */
async function setUp(answer: (socket: Socket, request: string) => void) {
  const server = createServer((socket) => {
    socket.on('data', (chunk) => {
      answer(socket, chunk.toString())
    })
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const connection = new Connection(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const dispose = async () => {
    connection.close()
    server.close()
    await once(server, 'close')
  }
  return { connection, [Symbol.asyncDispose]: dispose }
}

const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}'

test('sends successive requests over one connection', async () => {
  const requests: string[] = []
  await using at = await setUp((socket, request) => {
    requests.push(request.split('\r\n')[0] ?? '')
    socket.write(OK)
  })
  await mustSucceed(at.connection, 'GET', '/a')
  await mustSucceed(at.connection, 'PUT', '/b', '{"x":1}')
  expect(requests).toEqual(['GET /a HTTP/1.1', 'PUT /b HTTP/1.1'])
})

test('reconnects if the server has closed the connection between two requests', async () => {
  const sockets: Socket[] = []
  await using at = await setUp((socket) => {
    sockets.push(socket)
    socket.end(OK)
  })
  await mustSucceed(at.connection, 'GET', '/a')
  const [first] = sockets
  // The connection closes when both sides have closed it, so the client has noticed it by then.
  if (first?.closed === false) await once(first, 'close')
  await mustSucceed(at.connection, 'GET', '/b')
  expect(new Set(sockets).size).toBe(2)
})

test('takes a new connection at once if the server announces the end of the last one', async () => {
  await using at = await setUp((socket) => {
    if (socket.writable) socket.end(OK.replace('OK', 'OK\r\nConnection: close'))
  })
  for (const path of ['/a', '/b', '/c']) {
    expect(await at.connection.request('GET', path)).toMatchObject({ status: 200 })
  }
})

test('rejects if a request is not answered, or the connection is refused', async () => {
  await using silent = await setUp((socket) => socket.end())
  await expect(silent.connection.request('GET', '/a')).rejects.toThrow('closed the connection')
  await using refusing = await setUp((socket) =>
    socket.write('HTTP/1.1 404 Not Found\r\nContent-Length: 4\r\n\r\nnone'),
  )
  await expect(mustSucceed(refusing.connection, 'GET', '/a')).rejects.toThrow('404: none')
})
