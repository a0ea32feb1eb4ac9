/**
 * Driver: clients that acquire and release locks as fast as they can. Also supports etcd.
 *
 * @module
 */

import { input, report } from '../conversation.ts'
import { etcdLocks, ourLocks } from './lock-clients.ts'
import { repeated } from '../repeated.ts'

export interface Locking {
  readonly server: 'ours' | 'etcd'
  readonly url: string
  readonly clients: number
  /** The number of locks, which are divided among the clients. */
  readonly locks: number
  readonly warmUpSeconds: number
  readonly seconds: number
}

const { server, url, clients, locks, warmUpSeconds, seconds } = input() as Locking
const connect = server === 'ours' ? ourLocks(url) : etcdLocks(url)
const acquires = await Promise.all(Array.from({ length: clients }, (_, client) => connect(client)))
await repeated({ clients, seconds: warmUpSeconds }, lockOnce)
report('warm', {})
report('locked', await repeated({ clients, seconds }, lockOnce))
process.exit(0)

async function lockOnce(client: number): Promise<void> {
  const release = await acquires[client]?.(`lock-${client % locks}`)
  await release?.()
}
