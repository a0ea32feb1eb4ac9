/**
 * Machines of Sentinel on which each resource has calls in each second. Like real ones, each has its
 * own port, closes the connection after an answer, and logs a second up to a second after its end.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { systemClock } from '@rollcall/runtime'
import { command, input, listen, report } from '../conversation.ts'

export interface LogsInput {
  readonly url: string
  readonly machines: number
  readonly apps: number
  /** The first, `/api/orders/0`, passes one call a second. */
  readonly resources: number
}

const BEAT_EVERY_MS = 10_000
const BEATS_AT_ONCE = 20
const SECONDS_KEPT = 120
const never = new AbortController().signal

const { url, machines, apps, resources } = input() as LogsInput
const names = Array.from({ length: resources }, (_, at) => `/api/orders/${at}`)
const firstSecond = Math.floor(systemClock.wallMs() / 1_000)
const seconds = new Map<number, string>()

/** One in four resources blocks calls, and one in five has failures. */
function linesOf(second: number): string {
  const known = seconds.get(second)
  if (known !== undefined) return known
  const lines = names.map((name, at) => {
    const passed = at === 0 ? 1 : 20 + ((second * at) % 37)
    const counts = [passed, at % 4 === 1 ? 3 : 0, passed, at % 5 === 1 ? 1 : 0, 5 + (second % 9)]
    return `${second}000|${name}|${counts.join('|')}|0|0|0\n`
  })
  seconds.delete(second - SECONDS_KEPT)
  seconds.set(second, lines.join(''))
  return lines.join('')
}

function answerTo(request: string, lateMs: number): string {
  const nowMs = systemClock.wallMs()
  const [, startTime, maxLines] = /startTime=(\d+)&maxLines=(\d+)/.exec(request) ?? []
  if (startTime === undefined) {
    return JSON.stringify(names.map((resource) => ({ resource, timestamp: nowMs })))
  }
  const from = Math.max(firstSecond, Math.floor(Number(startTime) / 1_000))
  const logged = Math.floor((nowMs - lateMs) / 1_000)
  const length = Math.min(logged - from, Math.ceil(Number(maxLines) / resources))
  return Array.from({ length }, (_, at) => linesOf(from + at)).join('')
}

async function openMachine(at: number): Promise<string> {
  const lateMs = (at * 619) % 1_000
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', (request) => {
      const body = answerTo(request.toString('latin1'), lateMs)
      socket.end(`HTTP/1.0 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return `${url}/registry/machine?app=app-${at % apps}&ip=127.0.0.1&port=${port}&v=1.8.8`
}

async function beat(heartbeats: readonly string[]): Promise<void> {
  const pauseMs = (BEAT_EVERY_MS * BEATS_AT_ONCE) / machines
  for (let at = 0; ; at = (at + BEATS_AT_ONCE) % machines) {
    const some = heartbeats.slice(at, at + BEATS_AT_ONCE)
    const beats = some.map(async (heartbeat) => (await fetch(heartbeat)).text())
    await Promise.all([...beats, systemClock.sleep(pauseMs, never)])
  }
}

listen()
void beat(await Promise.all(Array.from({ length: machines }, (_, at) => openMachine(at))))
report('first second', firstSecond * 1_000)
await command('end')
