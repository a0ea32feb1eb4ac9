/**
 * Measures a node and its rivals in alternating runs on the same core, and checks their answers.
 *
 * @module
 */

import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { invariant } from '@rollcall/runtime'
import { Child, type TestCertificate } from '@rollcall/runtime/testing'
import { CONNECTIONS } from '../suite/measures.ts'
import { DRIVER_CORE, MEASURED_CORE, perSecond, type Bench, type Row } from '../suite/scenario.ts'
import { cpuSeconds, cpuUse } from '../tools/cpu-time.ts'
import { quantile } from '../tools/quantile.ts'
import { numberText } from '../tools/table.ts'
import { runWrk } from '../tools/wrk.ts'
import { filled, luaOf, SERVICES, type Ids, type Request } from './requests.ts'

export interface Server {
  readonly url: string
  readonly pid: number
}

/** One side of a comparison. `run` loads it for some seconds, and returns the calls per second. */
export interface Side {
  readonly pid: number
  readonly run: (seconds: number) => Promise<number>
  /** V8 compiles on the measured core, for some seconds after a start. Default: 1. */
  readonly warmUpSeconds?: number
  /** For how long it must be idle before the next turn, if it works in bursts after its own. */
  readonly quietMs?: number | undefined
}

export interface CountingSide extends Side {
  /** The number of answers so far. */
  readonly requests: number
}

export interface Rival {
  readonly side: Side
  readonly name: string
  /** The least ratio of our rate to this one. */
  readonly target?: number
}

export interface Answer {
  readonly status: number
  readonly headers: IncomingMessage['headers']
  readonly body: Buffer
  /** The body, without compression. */
  readonly text: string
  /** The size with the head. */
  readonly bytes: number
}

/** Numbers and tokens in an answer vary in length. */
const SIZE_TOLERATED = 0.05
const IDLE = { lookMs: 60, looksMax: 30, share: 0.2 }

/** Sends a request once, for instance number `n`. Rejects unless it succeeds. */
export async function ask({ url }: Server, request: Request, n: number): Promise<Answer> {
  const { method, path, body: sent } = request
  const token = request.tokens?.[n % SERVICES] ?? ''
  const headers = Object.fromEntries(
    request.headers.map(([name, text]) => [name, filled(text, n).replace('{token}', token)]),
  )
  const asking = httpRequest(url + filled(path, n), { method, headers })
  const [response] = (await once(asking.end(filled(sent?.text ?? '', n)), 'response')) as [
    IncomingMessage,
  ]
  const body = await buffer(response)
  const { statusCode: status = 0, statusMessage, rawHeaders } = response
  const text = String(response.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body)
  if (status >= 300) throw new Error(`${method} ${path} was answered with ${status}: ${text}`)
  const head = `HTTP/1.1 ${status} ${statusMessage}\r\n${rawHeaders.join(': ')}\r\n\r\n`
  return { status, headers: response.headers, body, text, bytes: head.length + body.length }
}

/** Starts a bare `node:http` or `node:https` that gives this answer to every request. */
export async function startBare(
  answer: Answer,
  tls?: TestCertificate,
): Promise<Server & AsyncDisposable> {
  const own = Object.entries(answer.headers).filter(
    ([name]) => !/^(date|connection|keep-alive)$/.test(name),
  )
  const given = {
    tls,
    status: answer.status,
    headers: Object.fromEntries(own),
    base64: answer.body.toString('base64'),
  }
  const script = fileURLToPath(new URL('bare-server.mjs', import.meta.url))
  const child = new Child({
    args: [script, JSON.stringify(given)],
    core: MEASURED_CORE,
  })
  const url = await child.line('its address', (line) => line, 30_000)
  return { url, pid: child.pid, [Symbol.asyncDispose]: () => child[Symbol.asyncDispose]() }
}

export interface Load {
  readonly request: Request
  /** A correct answer. All answers must have about its size. */
  readonly answer: Answer
  /** Called before each run. */
  readonly ids: () => Ids
  readonly connections?: number
}

/** A server under wrk. */
export function underWrk(bench: Bench, server: Server, load: Load): CountingSide {
  const { request, answer, ids, connections = CONNECTIONS } = load
  const { wrk: program, env } = bench.tools
  const side = {
    pid: server.pid,
    requests: 0,
    async run(seconds: number): Promise<number> {
      const script = luaOf(request, ids())
      const result = await runWrk({
        program,
        env,
        core: DRIVER_CORE,
        url: server.url,
        connections,
        seconds,
        script,
      })
      const bytes = result.bytesPerSecond / result.perSecond
      const isAlike = Math.abs(bytes / answer.bytes - 1) <= SIZE_TOLERATED
      invariant(isAlike, `Answers have ${bytes} bytes, and a correct one has ${answer.bytes}.`)
      side.requests += result.requests
      return result.perSecond
    },
  }
  return side
}

/**
 * Returns the CPU time of a request for each side, in µs. All run at the same time on one core, so that
 * noise of the machine affects them alike.
 */
export function cpuUsTogether(sides: readonly CountingSide[], seconds: number): Promise<number[]> {
  return Promise.all(
    sides.map(async (side) => {
      const [cpuBefore, before] = [cpuSeconds(side.pid), side.requests]
      await side.run(seconds)
      return ((cpuSeconds(side.pid) - cpuBefore) * 1e6) / (side.requests - before)
    }),
  )
}

export interface Contest {
  readonly measure: string
  readonly ours: Side
  readonly rivals: readonly Rival[]
}

interface Turns {
  readonly rates: number[]
  readonly cpuUs: number[]
  /** The shares of the driver's core that were in use. */
  readonly driver: number[]
}

/** Warms up all sides, runs them in turn, and returns a row for each contest. Contests may share a rival. */
export async function compare(bench: Bench, ...contests: readonly Contest[]): Promise<Row[]> {
  const sides = contests.flatMap(({ ours, rivals }) => [ours, ...rivals.map(({ side }) => side)])
  const turns = new Map(
    sides.map((side): [Side, Turns] => [side, { rates: [], cpuUs: [], driver: [] }]),
  )
  for (const { pid, run, warmUpSeconds = 1, quietMs } of turns.keys()) {
    if (warmUpSeconds > 0) await run(warmUpSeconds)
    await untilIdle(pid, quietMs)
  }
  for (let round = 0; round < bench.rounds; round += 1) {
    for (const [side, { rates, cpuUs, driver }] of turns) {
      const cpu = cpuUse(side.pid)
      const rate = await side.run(bench.seconds)
      rates.push(rate)
      const { process: used, cores } = cpu()
      cpuUs.push((used * 1e6) / rate)
      driver.push(cores[DRIVER_CORE] ?? Number.NaN)
      await untilIdle(side.pid, side.quietMs)
    }
  }
  return contests.map((contest) => rowOf(contest, turns))
}

/** Returns the medians of the rates, and of the ratios within each round. */
function rowOf({ measure, ours, rivals }: Contest, turns: ReadonlyMap<Side, Turns>): Row {
  const { rates: our = [], cpuUs = [], driver = [] } = turns.get(ours) ?? {}
  const results = rivals.map(({ name, target, side }) => {
    const { rates: their = [], cpuUs: theirCpuUs = [] } = turns.get(side) ?? {}
    const ratios = our.map((rate, round) => rate / (their[round] ?? Number.NaN))
    return {
      name,
      target,
      ratios,
      cpuUsEach: median(theirCpuUs),
      ratio: median(ratios),
      value: median(their),
    }
  })
  return {
    measure,
    ours: perSecond(median(our)),
    compared: results.map(({ name, value, ratio }) => ({ name, value, ratio })),
    targets: results.flatMap(({ target, ratio }) =>
      target === undefined ? [] : [{ text: `≥ ${target}`, isMet: ratio >= target }],
    ),
    details: {
      cpuUsEach: median(cpuUs),
      driverCoreBusy: median(driver),
      ...Object.fromEntries(
        results.map(({ name, ratios, cpuUsEach }) => [
          name,
          `${ratios.map(numberText).join(' ')} at ${numberText(cpuUsEach)} µs of CPU each`,
        ]),
      ),
    },
  }
}

export function median(values: readonly number[]): number {
  return quantile(Float64Array.from(values).sort(), 0.5)
}

/** Work that a server does after its turn, such as writing to disk, must not slow the next side down. */
export async function untilIdle(pid: number, quietMs: number = IDLE.lookMs): Promise<void> {
  for (let look = 0; look < IDLE.looksMax; look += 1) {
    const cpu = cpuUse(pid)
    await sleep(quietMs)
    if (cpu().process < IDLE.share) return
  }
}
