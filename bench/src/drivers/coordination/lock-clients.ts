/**
 * Clients of the locks of our node and of etcd, without the SDK. Each client has a lease that lives
 * longer than the run.
 *
 * @module
 */

import { Client, credentials } from '@grpc/grpc-js'
import { API_BASE, type AcquireBody, type GrantAnswer, type HeldLock } from '@rollcall/protocol'
import { encode, fieldsOf, leaseGrant, METHODS, type Message } from '../../tools/grpc-frame.ts'
import { Connection, mustSucceed } from '../connections/connection.ts'

/** Resolves once the client has the lock, with a function that releases it. */
type Acquire = (lock: string) => Promise<() => Promise<void>>

/** Creates a client with this number. */
export type LockClient = (client: number) => Promise<Acquire>

const TTL_SECONDS = 600
const IDS_PER_PROCESS = 10_000

export function ourLocks(url: string): LockClient {
  return async (client) => {
    const connection = new Connection(url)
    const owner = `client-${client}`
    const ask = async <Answer>(path: string, body: object) => {
      const json = JSON.stringify(body)
      const answer = await mustSucceed(connection, 'POST', `${API_BASE}/${path}`, json)
      return (answer.body.length > 0 ? JSON.parse(answer.body.toString()) : undefined) as Answer
    }
    const { id: lease } = await ask<GrantAnswer>('leases', { ttlMs: TTL_SECONDS * 1_000 })
    return async (lock) => {
      const body: AcquireBody = { owner, lease }
      const { token } = await ask<HeldLock>(`locks/${lock}/acquire?wait=60s`, body)
      return () => ask(`locks/${lock}/release`, { owner, token })
    }
  }
}

/** Uses the gRPC client of Node.js programs, with one channel for all clients. */
export function etcdLocks(url: string): LockClient {
  const channel = new Client(new URL(url).host, credentials.createInsecure())
  const read = (bytes: Buffer) => bytes
  const call = (method: string, message: Message) =>
    new Promise<Buffer>((resolve, reject) => {
      channel.makeUnaryRequest(method, encode, read, message, (error, answer) => {
        if (answer) resolve(answer)
        else reject(error ?? new Error(`${method} has no answer.`))
      })
    })
  return async (client) => {
    // Unique among all drivers of the run. Generated ids would be too large for a number.
    const lease = process.pid * IDS_PER_PROCESS + client
    await call(METHODS.leaseGrant, leaseGrant(TTL_SECONDS, lease))
    return async (lock) => {
      const key = fieldsOf(await call(METHODS.lock, { 1: lock, 2: lease })).get(2)
      if (!Buffer.isBuffer(key)) throw new Error('A lock of etcd has no key.')
      return async () => {
        await call(METHODS.unlock, { 1: key })
      }
    }
  }
}
