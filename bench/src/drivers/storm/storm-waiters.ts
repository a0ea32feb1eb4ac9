/**
 * Driver: many clients watch one large service. At each command it changes an instance, and reports the
 * time until the last client has that.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { BUILD, instancesOf, type Decode, type Target } from '../../storm/application.ts'
import { applicationOn, type Aim } from '../../storm/protocols.ts'
import { commands, input, report } from '../conversation.ts'

export interface Waiting extends Aim {
  readonly waiters: number
  readonly instances: number
}

interface Received {
  readonly waiter: number
  readonly atMs: number
  readonly answer: Decode
}

const SERVICE = 0
/** More at once would overflow the server's queue of new connections. */
const OPENERS = 64

const { waiters, instances, ...aim } = input() as Waiting
const target: Aim & Target = { ...aim, requests: 0, failed: 0 }
const changer = applicationOn(0, target)
const received: Received[] = []
let opened = 0
let nextMachine = instances + waiters

for (const [machine, instance] of instancesOf(SERVICE, instances).entries()) {
  const registrant = machine === 0 ? changer : applicationOn(machine, target)
  await registrant.register(instance, BUILD)
}
await Promise.all(Array.from({ length: OPENERS }, openWatches))
report('waiting', {})
for await (const build of commands()) {
  received.length = 0
  const sinceMs = systemClock.monotonicMs()
  // r-nacos pushes a new instance, but not new metadata.
  const registrant = aim.protocol === 'nacos' ? applicationOn(nextMachine++, target) : changer
  await registrant.register(SERVICE, build)
  const lastMs = await until(`all waiters have ${build}`, () => lastWith(`"${build}"`))
  report('changed', lastMs - sinceMs)
}
process.exit(0)

async function openWatches(): Promise<void> {
  while (opened < waiters) {
    const waiter = opened++
    await new Promise<void>((resolve) => {
      void applicationOn(instances + waiter, target).watchService(SERVICE, (answer) => {
        received.push({ waiter, atMs: systemClock.monotonicMs(), answer })
        resolve()
      })
    })
  }
}

/** Answers are decoded only when there are enough, so that this does not delay the others. */
function lastWith(text: string): number | undefined {
  if (received.length < waiters) return undefined
  const first = new Map<number, number>()
  for (const { waiter, atMs, answer } of received) {
    if (!first.has(waiter) && answer().includes(text)) first.set(waiter, atMs)
  }
  return first.size === waiters ? Math.max(...first.values()) : undefined
}
