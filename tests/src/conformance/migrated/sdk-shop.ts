/** The counterpart of `spring/Shop.java` on the SDK. Arguments: the service, then its tags. */

import { once } from 'node:events'
import { createServer } from 'node:http'
import { hostname } from 'node:os'
import { connect } from '@rollcall/client'

const [name = '', ...tags] = process.argv.slice(2)
const registry = connect()

async function answerTo(path: string): Promise<string> {
  if (path === '/actuator/prometheus') return 'shop_open 1\n'
  const service = /^\/call\/(.+)/.exec(path)?.[1]
  if (service === undefined) return hostname()
  const signal = AbortSignal.timeout(5_000)
  return (await registry.service(service).fetch('/', { signal })).text()
}

const server = createServer(({ url = '/' }, response) => {
  answerTo(url).then(
    (text) => response.end(text),
    (error: unknown) => response.writeHead(502).end(String(error)),
  )
})
await once(server.listen(8080), 'listening')
await registry.register(name, { port: 8080, tags })
