/**
 * A server of `node:http` that does no work: it reads each request, and sends the answer that it was
 * given as its argument.
 *
 * @module
 */

import { createServer } from 'node:http'

const { status, headers, base64 } =
  /** @type {{ status: number, headers: Record<string, string>, base64: string }} */ (
    JSON.parse(process.argv[2] ?? '')
  )
const body = Buffer.from(base64, 'base64')
const server = createServer((request, response) => {
  const answer = () => {
    response.writeHead(status, headers).end(body)
  }
  if (request.method === 'GET') answer()
  else request.resume().on('end', answer)
})
server.listen(0, '127.0.0.1', () => {
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())
  console.log(`http://127.0.0.1:${port}`)
})
