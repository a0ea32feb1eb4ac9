/**
 * Puts to etcd with the gRPC client that Node.js programs use, over one channel.
 *
 * @module
 */

import { Client, credentials } from '@grpc/grpc-js'
import { systemClock } from '@rollcall/runtime'
import { encode, METHODS, put, type Message } from '../../tools/grpc-frame.ts'

/** Resolves once the put is confirmed. */
export type Put = (key: string, value: Buffer) => Promise<void>

/** Connects with the first put. Each put waits for its answer without a limit, unless `withinMs` is given. */
export function etcdPuts(url: string, withinMs?: number): Put {
  const client = new Client(new URL(url).host, credentials.createInsecure())
  const write = (message: Message) => encode(message)
  const read = (bytes: Buffer) => bytes
  return (key, value) =>
    new Promise((resolve, reject) => {
      const deadline = withinMs === undefined ? Infinity : systemClock.wallMs() + withinMs
      const message = put(key, value)
      client.makeUnaryRequest(METHODS.put, write, read, message, { deadline }, (error) => {
        if (error) reject(error)
        else resolve()
      })
    })
}
