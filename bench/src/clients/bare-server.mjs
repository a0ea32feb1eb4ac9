/**
 * A server of `node:http` that does no work: it reads each request, and sends the answer that it was
 * given as its argument. With `tls`, it is a server of `node:https`.
 *
 * @module
 */

import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'

const { status, headers, base64, tls } =
  /** @type {{ status: number, headers: Record<string, string>, base64: string, tls?: { cert: string, key: string } }} */ (
    JSON.parse(process.argv[2] ?? '')
  )
const body = Buffer.from(base64, 'base64')
const server = tls ? createSecureServer(tls) : createServer()
server.on('request', (request, response) => {
  const answer = () => {
    response.writeHead(status, headers).end(body)
  }
  if (request.method === 'GET') answer()
  else request.resume().on('end', answer)
})
server.listen(0, '127.0.0.1', () => {
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())
  console.log(`${tls ? 'https' : 'http'}://127.0.0.1:${port}`)
})
