/**
 * Driver: the members of a worker group. They join at once, and then die and join one by one. Each
 * step ends when every member has received its share of the shards.
 *
 * @module
 */

import { API_BASE, type GroupSettings } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { Connections } from '../connections/connections.ts'
import { command, input, listen, report } from '../conversation.ts'
import { GroupMember } from './group-member.ts'
import { Ownership } from './ownership.ts'

export interface Crew {
  readonly url: string
  readonly shards: number
  readonly members: number
  readonly ttlMs: number
  readonly steps: readonly CrewStep[]
}

export interface CrewStep {
  /** The command that starts the step, and the report at its end. */
  readonly name: string
  /** `start`: creates the group, and all members join. */
  readonly kind: 'start' | 'death' | 'join'
}

export interface StepReport {
  /** From the end of the lease of a dead member, otherwise from the first request. */
  readonly tookMs: number
}

const GROUP = 'bench'

const { url, shards, members, ttlMs, steps } = input() as Crew
const connections = new Connections(url)
const ownership = new Ownership(shards)
const live: { readonly name: string; readonly member: GroupMember }[] = []
let joined = 0
let onBalanced = () => {}

const ACTS = { start, death: die, join }

listen()
for (const { name, kind } of steps) {
  await command(name)
  await step(name, ACTS[kind])
}
await command('end')
process.exit(0)

/** Changes the members, waits until the shards are balanced, and reports the time since that of `act`. */
async function step(name: string, act: () => Promise<number>): Promise<void> {
  const balanced = new Promise<number>((resolve) => {
    onBalanced = () => {
      resolve(systemClock.monotonicMs())
    }
  })
  const sinceMs = await act()
  report(name, { tookMs: (await balanced) - sinceMs } satisfies StepReport)
}

async function start(): Promise<number> {
  const sinceMs = systemClock.monotonicMs()
  const settings: GroupSettings = { source: { count: shards } }
  await connections.request('PUT', `${API_BASE}/groups/${GROUP}`, JSON.stringify(settings))
  await Promise.all(Array.from({ length: members }, join))
  return sinceMs
}

async function join(): Promise<number> {
  const sinceMs = systemClock.monotonicMs()
  joined += 1
  const name = `member-${joined}`
  const onShards = (received: readonly string[]) => {
    ownership.assign(name, received)
    if (ownership.isBalanced) onBalanced()
  }
  const member = new GroupMember({ url, group: GROUP, name, ttlMs, connections, onShards })
  live.push({ name, member })
  ownership.assign(name, [])
  await member.join()
  return sinceMs
}

async function die(): Promise<number> {
  const victim = live.shift()
  if (!victim) throw new Error('There is no member left.')
  const { name, member } = victim
  ownership.remove(name)
  return await member.kill()
}
