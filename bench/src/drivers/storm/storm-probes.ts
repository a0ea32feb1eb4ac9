/**
 * Driver: sends heartbeats and probes on open and on new connections, and ordinary reads on an open one,
 * from the command `start` to `stop`. It reports the longest wait of each kind, including those that have not ended.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '@rollcall/runtime'
import { SERVICES } from '../../clients/requests.ts'
import { BEAT, registration } from '../../peers/nacos-requests.ts'
import { BUILD, type Target } from '../../storm/application.ts'
import { Caller } from '../../storm/caller.ts'
import { addressOf, applicationOn, type Aim } from '../../storm/protocols.ts'
import { retried } from '../../storm/retried.ts'
import { Connection, mustSucceed } from '../connections/connection.ts'
import { command, input, listen, report } from '../conversation.ts'

export interface Probing extends Aim {
  readonly probePath: string
  /** How long the last requests may take after `stop`. */
  readonly lastWithinMs: number
}

/** `late` is how late this process woke up. If that is near a wait, the machine was busy. */
export type Wait =
  | 'openHeartbeat'
  | 'openProbe'
  | 'openRead'
  | 'newHeartbeat'
  | 'newProbe'
  | 'httpHeartbeat'
  | 'late'
export type WaitsMs = Readonly<Record<Wait, number>>

export interface Probed {
  readonly waitsMs: WaitsMs
  /** The requests that were repeated. A wait lasts until the repetition is answered. */
  readonly failed: number
}

const OPEN_PAUSE_MS = 10
const NEW_EVERY_MS = 100
/** Of a service that no application reads. */
const INSTANCE = SERVICES - 1
/** Of a Nacos client of version 1, which sends its heartbeats to the HTTP port. */
const HTTP_INSTANCE = SERVICES - 2

const { protocol, url, grpcPort, probePath, lastWithinMs } = input() as Probing
// Only the agent of Consul takes heartbeats, so this instance is never in its catalog alone.
const target: Aim & Target = { protocol, url, grpcPort, requests: 0, failed: 0 }
const longestMs = {
  openHeartbeat: 0,
  openProbe: 0,
  openRead: 0,
  newHeartbeat: 0,
  newProbe: 0,
  httpHeartbeat: 0,
  late: 0,
}
const underWay = new Map<Promise<unknown>, () => void>()
const stopping = new AbortController()

listen()
const registrant = applicationOn(INSTANCE, target)
const reader = applicationOn(INSTANCE, target)
const prober = new Connection(url)
await registrant.register(INSTANCE, BUILD)
await Promise.all([mustSucceed(prober, 'GET', probePath), newHeartbeat(), newProbe()])
await reader.readService(INSTANCE)
const httpClient = protocol === 'nacos' ? new Caller(target, addressOf(HTTP_INSTANCE)) : undefined
await httpClient?.ask(registration(BUILD), HTTP_INSTANCE)
await httpClient?.ask(BEAT, HTTP_INSTANCE)
report('ready', {})
await command('start')
void repeat(OPEN_PAUSE_MS, () => timed('openHeartbeat', () => registrant.heartbeat(INSTANCE)))
void repeat(OPEN_PAUSE_MS, () => timed('openProbe', () => mustSucceed(prober, 'GET', probePath)))
void repeat(OPEN_PAUSE_MS, () => timed('openRead', () => reader.readService(INSTANCE)))
if (httpClient)
  void repeat(OPEN_PAUSE_MS, () =>
    timed('httpHeartbeat', () => httpClient.ask(BEAT, HTTP_INSTANCE)),
  )
void repeat(NEW_EVERY_MS, () => {
  void timed('newHeartbeat', newHeartbeat)
  void timed('newProbe', newProbe)
})
await command('stop')
stopping.abort()
await Promise.race([Promise.all(underWay.keys()), sleep(lastWithinMs)])
for (const noteWait of underWay.values()) noteWait()
report('waits', { waitsMs: longestMs, failed: target.failed } satisfies Probed)

async function newHeartbeat(): Promise<void> {
  const application = applicationOn(INSTANCE, target)
  await application.heartbeat(INSTANCE)
  application.close()
}

async function newProbe(): Promise<void> {
  const connection = new Connection(url)
  await mustSucceed(connection, 'GET', probePath)
  connection.close()
}

async function repeat(pauseMs: number, act: () => Promise<void> | undefined): Promise<void> {
  while (!stopping.signal.aborted) {
    await act()
    const dueAtMs = systemClock.monotonicMs() + pauseMs
    await sleep(pauseMs)
    longestMs.late = Math.max(longestMs.late, systemClock.monotonicMs() - dueAtMs)
  }
}

async function timed(wait: Wait, ask: () => Promise<unknown>): Promise<void> {
  const sinceMs = systemClock.monotonicMs()
  const noteWait = (): void => {
    longestMs[wait] = Math.max(longestMs[wait], systemClock.monotonicMs() - sinceMs)
  }
  const asking = retried(target, ask)
  underWay.set(asking, noteWait)
  await asking
  underWay.delete(asking)
  noteWait()
}
