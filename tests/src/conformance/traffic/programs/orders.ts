/**
 * A web program that prints the query of each order. Arguments: its way of registering, its IP
 * address and its port. SIGUSR2 makes it deregister and keep serving; SIGTERM also makes it exit.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'
import { SELF_REGISTRATIONS, type Deregister } from './self-registrations.ts'

/** Longer than the interval of the agent's scans, so the agent finds the program before it registers. */
const WARM_UP_MS = 3_000

const [way = '', ip = '', port] = process.argv.slice(2)
let deregister: Deregister | undefined

async function leave(): Promise<void> {
  await deregister?.()
  deregister = undefined
}

process.on('SIGUSR2', () => void leave())
process.on('SIGTERM', () => void leave().then(() => process.exit()))

// A program that registers also has a management port, which it does not register.
for (const offset of way === 'agent' ? [0] : [0, 1_000]) {
  const server = createServer(({ url = '' }, response) => {
    if (url.startsWith('/order?') && offset > 0) {
      response.destroy()
      return
    }
    if (url.startsWith('/order?')) process.stdout.write(`${url}\n`)
    response.writeHead(url === '/broken' ? 503 : 200).end()
  })
  await once(server.listen(Number(port) + offset), 'listening')
}
await pause(WARM_UP_MS)
deregister = await SELF_REGISTRATIONS[way]?.({ ip, port: Number(port) })
process.stdout.write('ready\n')
