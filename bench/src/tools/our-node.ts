/**
 * Our node under load: the built command, on one core.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { Child, ROOT, type Core } from '@rollcall/runtime/testing'
import { Leftovers } from './leftovers.ts'
import { parseMetrics, sampleOf } from './metrics.ts'
import { COMMAND } from '../../../scripts/programs/paths.ts'
import { temporaryFolder } from './temporary-folder.ts'

export interface OurNodeOptions {
  readonly core: Core
  /** The name of the node. */
  readonly id?: string
  /** The port; by default a free one. */
  readonly http?: string
  /** Further options of `rollcall server`. */
  readonly args?: readonly string[]
  /** Further environment variables. */
  readonly env?: Readonly<Record<string, string>>
  /** The data folder; by default a new one that is removed at the end. */
  readonly data?: string
  /** The maximum size of the heap; by default that of Node.js. */
  readonly heapMiB?: number
  /** The folder to which the node writes a CPU profile when it is stopped. */
  readonly profile?: string | undefined
  /** The `rollcall` command; by default that of this checkout. */
  readonly command?: string
  readonly token?: string
  /** Allows `collectGarbage`, with options of Node.js that a user does not set. Default: true. */
  readonly collects?: boolean
  /** Default: `warn`. */
  readonly logLevel?: 'info' | 'warn'
  /** Default: a minute. */
  readonly readyWithinMs?: number
  /** Called when the node listens, which is before it is ready. */
  readonly onListening?: (url: string) => Promise<unknown>
}

const READY_WITHIN_MS = 60_000
/** Options of Node.js from the first line of the command. */
const AS_COMMAND = ['--no-memory-reducer', '--no-parallel-scavenge']
const COLLECTING = [`--import=${ROOT}tests/src/support/collect-garbage.mjs`]
const ASK_EVERY_MS = 20
const never = new AbortController().signal

/** The memory of a process by kind, in bytes. */
export interface Memory {
  readonly heap: number
  /** Buffers, outside the heap. */
  readonly external: number
  readonly resident: number
}

/** A node that is ready. Disposing of it kills the process and removes its data, unless the folder was given. */
export class OurNode implements AsyncDisposable {
  readonly url: string
  readonly child: Child
  readonly data: string
  /** The time from the start of the process until it reports that it is ready. */
  readonly readyAfterMs: number
  readonly #leftovers: Leftovers
  readonly #token: string | undefined

  constructor(parts: {
    readonly url: string
    readonly child: Child
    readonly data: string
    readonly readyAfterMs: number
    readonly leftovers: Leftovers
    readonly token: string | undefined
  }) {
    this.url = parts.url
    this.child = parts.child
    this.data = parts.data
    this.readyAfterMs = parts.readyAfterMs
    this.#leftovers = parts.leftovers
    this.#token = parts.token
  }

  get pid(): number {
    return this.child.pid
  }

  samples(): Promise<ReadonlyMap<string, number>> {
    return samplesAt(this.url, this.#token)
  }

  async sample(series: string): Promise<number> {
    return sampleOf(await this.samples(), series)
  }

  /** Runs a garbage collection, which pauses the node. */
  collectGarbage(): void {
    process.kill(this.pid, 'SIGUSR2')
  }

  async memory(): Promise<Memory> {
    const samples = await this.samples()
    return {
      heap: sampleOf(samples, 'nodejs_heap_size_used_bytes'),
      external: sampleOf(samples, 'nodejs_external_memory_bytes'),
      resident: sampleOf(samples, 'process_resident_memory_bytes'),
    }
  }

  /** Stops the node with SIGTERM. */
  async stop(): Promise<void> {
    const { code, signal } = await this.child.stop()
    if (code !== 0) throw new Error(`The node ended with ${code ?? signal}:\n${this.child.output}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#leftovers[Symbol.asyncDispose]()
  }
}

/** Returns the metrics of a node. */
export async function samplesAt(url: string, token?: string): Promise<ReadonlyMap<string, number>> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  const answer = await fetch(`${url}/metrics`, { headers })
  if (!answer.ok) throw new Error(`GET /metrics was answered with ${answer.status}.`)
  return parseMetrics(await answer.text())
}

/** Starts a node on loopback without waiting for it. */
export function spawnOurNode(
  options: Omit<OurNodeOptions, 'onListening'> & { readonly data: string },
): Child {
  const { core, heapMiB, profile, token, data, id = 'bench', http = '127.0.0.1:0' } = options
  const nodeArgs = [
    ...(options.collects === false ? [] : [...AS_COMMAND, ...COLLECTING]),
    ...(heapMiB === undefined ? [] : [`--max-old-space-size=${heapMiB}`]),
    ...(profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}`]),
  ]
  const args = ['server', '--id', id, '--http', http, '--data', data, ...(options.args ?? [])]
  const env = { ...options.env, ...(token !== undefined && { ROLLCALL_TOKEN: token }) }
  const command = options.command ?? COMMAND
  const logging = ['--log-level', options.logLevel ?? 'warn']
  return new Child({ args: [...nodeArgs, command, ...args, ...logging], core, env })
}

/** Starts a node on loopback and waits until it is ready. */
export async function startOurNode(options: OurNodeOptions): Promise<OurNode> {
  await using started = new Leftovers()
  const data = options.data ?? started.use(await temporaryFolder()).path
  const sinceMs = systemClock.monotonicMs()
  const child = started.use(spawnOurNode({ ...options, data }))
  // A node with TLS must allow plain clients too, for the calls that prepare and check a run.
  const listening = (line: string) =>
    /^listening on (http\S+)$/.exec(line)?.[1]?.replace('https:', 'http:')
  const { readyWithinMs = READY_WITHIN_MS } = options
  const url = await child.line('where it listens', listening, readyWithinMs)
  await options.onListening?.(url)
  await untilReady(url, child, readyWithinMs)
  const readyAfterMs = systemClock.monotonicMs() - sinceMs
  return new OurNode({
    url,
    child,
    data,
    readyAfterMs,
    leftovers: started.move(),
    token: options.token,
  })
}

/** Waits until the node is ready. It listens before it has loaded its data. */
async function untilReady(url: string, child: Child, withinMs: number): Promise<void> {
  const deadlineMs = systemClock.monotonicMs() + withinMs
  for (;;) {
    const answer = await fetch(`${url}/readyz`)
    const text = await answer.text()
    if (answer.ok) return
    if (child.hasEnded || systemClock.monotonicMs() > deadlineMs) {
      throw new Error(`The node does not get ready: ${text}\n${child.output}`)
    }
    await systemClock.sleep(ASK_EVERY_MS, never)
  }
}
