/**
 * Runs the transport of the gRPC port in the thread of a test, from its source and with the test's
 * clock. Batches are cloned, as between threads.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { Transport } from '../../fronts/nacos/grpc/http2/transport.ts'
import type { PostBatch } from '../../fronts/nacos/grpc/thread/batches.ts'
import type { StartThread } from '../../fronts/nacos/grpc/thread/start-thread.ts'

export function localTransport(clock: Clock): StartThread {
  return (settings, listener) => {
    const transport = new Transport(structuredClone(settings), clock, postTo(listener))
    transport.listen()
    return { post: postTo(transport), terminate: async () => listener.exited(undefined) }
  }
}

function postTo<Item>(receiver: { handle(items: readonly Item[]): void }): PostBatch<Item> {
  return (items, moved) => {
    const clones = structuredClone(items, { transfer: [...moved] })
    queueMicrotask(() => receiver.handle(clones))
  }
}
