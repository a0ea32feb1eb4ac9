/**
 * Fetches the metrics of all machines with Sentinel clients, and prints the sums as lines of JSON.
 * All processes of this program share the machines.
 *
 * The arguments are the networks of the machines, such as `10.1.0.0/16`. Any client can report an
 * address to the registry, so the program sends no requests to other networks.
 *
 * @module
 */

import { BlockList, isIPv6 } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type OwnShard, type WorkShard } from 'rollcall'
import { summing, type Answer, type Row } from './sums.ts'

const PRIVATE_IPV4 = ['127.0.0.0/8', '10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16']
const PRIVATE_IPV6 = ['::1/128', 'fc00::/7']

/** How often each machine is asked. */
const EVERY_MS = 1_000
/** A machine may write the metrics of a second this much later. */
const LAG_MS = 2_000
/** The longest time for which one request asks. */
const WINDOW_MAX_MS = 6_000
/** How far back the first request to a new machine goes. */
const FIRST_MS = 15_000
/** How far back a fetcher continues the work of another one. */
const RESUME_MAX_MS = 300_000
const TIMEOUT_MS = 3_000
const ANSWER_MAX_LENGTH = 16 * 1024 * 1024

/** The time, the resource, the passed, blocked, successful and failed calls, and their average time. */
const LINE = /^(\d+)\|([^|\n]+)\|(\d{1,12})\|(\d{1,12})\|(\d{1,12})\|(\d{1,12})\|(\d{1,12})/gm
/** Values of the machine itself. */
const NO_RESOURCES = ['__total_inbound_traffic__', '__system_load__', '__cpu_usage__']

interface Window {
  readonly fromMs: number
  /** Exclusive. */
  readonly toMs: number
}

const networks = process.argv.slice(2)
const allowed = listOf(networks.length > 0 ? networks : [...PRIVATE_IPV4, ...PRIVATE_IPV6])
const print = summing(console.log)
// A fetcher of `pool.ts` ends with its pool.
if (process.send) process.on('disconnect', () => process.kill(process.pid, 'SIGTERM'))

await connect().work('sentinel-fetchers', {
  settings: { source: { sentinel: '*' } },
  ttlMs: 5_000,
  run: fetchMachine,
})

/** Fetches window after window, until another fetcher gets the machine. */
async function fetchMachine({ id, payload = '' }: WorkShard, own: OwnShard): Promise<void> {
  const app = id.slice(0, id.lastIndexOf('/'))
  const url = new URL('/metric', payload)
  const address = url.hostname.replace(/^\[|\]$/g, '')
  if (!allowed.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')) {
    throw new Error(`${address} is in none of the networks that this fetcher may contact.`)
  }
  // `rollcall sentinel fetch` uses the same group, and its checkpoints are not numbers.
  let fromMs = Number(new TextDecoder().decode(own.checkpoint)) || undefined
  while (own.isOwned) {
    const nowMs = Math.floor(Date.now() / 1_000) * 1_000
    fromMs = Math.max(fromMs ?? nowMs - FIRST_MS, nowMs - RESUME_MAX_MS)
    const window = { fromMs, toMs: Math.min(fromMs + WINDOW_MAX_MS, nowMs - LAG_MS) }
    if (window.fromMs < window.toMs) {
      const metrics = await fetchMetrics(url, window)
      if (!own.isOwned) return
      await deliver({ shard: id, toMs: window.toMs, rows: rowsOf(app, metrics, window) })
      // The next owner continues here. If this process is killed before, the window is repeated.
      await own.save(String(window.toMs))
      fromMs = window.toMs
    }
    await sleep(EVERY_MS - (Date.now() % EVERY_MS), undefined, { signal: own.signal })
  }
}

async function fetchMetrics(url: URL, { fromMs, toMs }: Window): Promise<string> {
  // The machine includes the second of `endTime`.
  const response = await fetch(
    `${url.href}?startTime=${fromMs}&endTime=${toMs - 1}&refetch=false`,
    // A redirect could lead to another network.
    { redirect: 'error', signal: AbortSignal.timeout(TIMEOUT_MS) },
  )
  if (!response.ok) throw new Error(`${url.href} answered with status ${response.status}.`)
  let text = ''
  for await (const part of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += part
    if (text.length > ANSWER_MAX_LENGTH) throw new Error(`The answer of ${url.href} is too long.`)
  }
  return text
}

function rowsOf(app: string, metrics: string, { fromMs, toMs }: Window): Row[] {
  return [...metrics.matchAll(LINE)].flatMap(([, time, resource = '', ...numbers]) => {
    const atMs = Number(time)
    if (atMs < fromMs || atMs >= toMs || NO_RESOURCES.includes(resource)) return []
    const [pass = 0, block = 0, success = 0, exception = 0, averageMs = 0] = numbers.map(Number)
    return { atMs, app, resource, pass, block, success, exception, totalMs: averageMs * success }
  })
}

/** Sends an answer to the pool, or prints it if this fetcher runs by itself. */
function deliver(answer: Answer): Promise<void> {
  if (!process.send) return print(answer.rows)
  return new Promise((resolve, reject) => {
    process.send?.(answer, (error: Error | null) => (error ? reject(error) : resolve()))
  })
}

function listOf(networks: readonly string[]): BlockList {
  const list = new BlockList()
  for (const network of networks) {
    const [, address = '', bits] = /^(.+)\/(\d+)$/.exec(network) ?? []
    try {
      list.addSubnet(address, Number(bits), isIPv6(address) ? 'ipv6' : 'ipv4')
    } catch {
      throw new Error(`"${network}" is not a network, such as 10.1.0.0/16.`)
    }
  }
  return list
}
