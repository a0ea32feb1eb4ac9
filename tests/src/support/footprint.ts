/**
 * Measures the memory of a node after a garbage collection, and its connections.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { call } from './http.ts'
import { startServer, type Server, type ServerOptions } from './spawn-server.ts'

const MIB = 2 ** 20

export interface Footprint {
  /** Heap in use and buffers outside it, in MiB. */
  readonly memoryMib: number
  readonly openFds: number
  readonly longPolls: number
  readonly watchers: number
}

/** Starts a node whose garbage collector can be triggered by a signal. */
export function startMeasuredServer(options: ServerOptions = {}): Promise<Server> {
  const loaded = new URL('collect-garbage.mjs', import.meta.url).href
  return startServer({ ...options, env: { ...options.env, NODE_OPTIONS: `--import=${loaded}` } })
}

/** Measures a node once. Recent garbage may still be included; `leastFootprint` avoids that. */
async function footprintOf(server: Server): Promise<Footprint> {
  server.child.signal('SIGUSR2')
  const { text } = await call(`${server.url}/metrics`)
  const sample = (name: string) => {
    const value = new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1]
    if (value === undefined) throw new Error(`The node has no metric ${name}.`)
    return Number(value)
  }
  const bytes = sample('nodejs_heap_size_used_bytes') + sample('nodejs_external_memory_bytes')
  return {
    memoryMib: bytes / MIB,
    openFds: sample('process_open_fds'),
    longPolls: sample('rollcall_long_polls'),
    watchers: sample('rollcall_watchers'),
  }
}

/** Returns the minimum of several measurements, as a baseline. */
export async function leastFootprint(server: Server): Promise<Footprint> {
  const looks = [await footprintOf(server), await footprintOf(server), await footprintOf(server)]
  const least = (of: (look: Footprint) => number) => Math.min(...looks.map(of))
  return {
    memoryMib: least(({ memoryMib }) => memoryMib),
    openFds: least(({ openFds }) => openFds),
    longPolls: least(({ longPolls }) => longPolls),
    watchers: least(({ watchers }) => watchers),
  }
}

/** The connections of the measurement itself. */
const FDS_NOISE = 3

/**
 * Waits until the footprint is back at the baseline, and returns it. Memory may grow by `moreMib` for
 * compiled code, caches and the instances of the test.
 */
export async function returnTo(
  before: Footprint,
  server: Server,
  moreMib: number,
): Promise<Footprint> {
  let seen: Footprint | undefined
  const isBack = async () => {
    seen = await footprintOf(server)
    const { memoryMib, openFds, longPolls, watchers } = seen
    const isReleased = openFds <= before.openFds + FDS_NOISE && longPolls + watchers === 0
    return (isReleased && memoryMib <= before.memoryMib + moreMib) || undefined
  }
  try {
    await until('the node holds what it did', isBack, { everyMs: 200 })
  } catch (error) {
    const message = `The node held ${JSON.stringify(before)}, and now ${JSON.stringify(seen)}.`
    throw new Error(message, { cause: error })
  }
  return seen ?? before
}
