/**
 * The services of the shop look each other up, through several protocols.
 *
 * @module
 */

import { hasCode, RollcallClient } from '@rollcall/client'

/** `reviews` is down, and `coupons` is not registered. */
const USES: Readonly<Record<string, readonly string[]>> = {
  'checkout-web': ['orders', 'payments', 'session-cache', 'image-resizer'],
  mailer: ['orders'],
  'search-index': ['orders', 'inventory'],
  orders: ['inventory', 'payments', 'reviews', 'coupons'],
}

/** Resolves after the look-ups. Two watches stay open until `signal` aborts. */
export async function consumeSample(url: string, signal: AbortSignal): Promise<void> {
  const clientOf = (consumer: string): RollcallClient =>
    new RollcallClient({ servers: [url], consumer })
  for (const [consumer, services] of Object.entries(USES)) {
    await using client = clientOf(consumer)
    for (const service of services) {
      await client.service(service).catch((error: unknown) => {
        if (!hasCode(error, 'service_not_found')) throw error
      })
    }
  }
  for (const path of ['/v1/health/service/orders', '/eureka/apps'])
    await (await fetch(url + path)).arrayBuffer()
  void follow(clientOf('checkout-web').watch({ services: ['orders'], signal }))
  void follow(clientOf('orders').kv.watch({ prefix: 'config/', signal }))
}

async function follow(events: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of events);
}
