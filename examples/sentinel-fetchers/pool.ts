/**
 * Keeps as many fetchers running as `rollcall group scale` asks for, stores their sums, and offers
 * them to Prometheus. The counters are here, so they outlive each fetcher and each hand-over.
 *
 * @module
 */

import { fork, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, mkdirSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setInterval } from 'node:timers'
import { parseArgs } from 'node:util'
import { count, exposition } from './counters.ts'
import { summing, type Answer } from './sums.ts'

/** How soon a fetcher that has died is replaced. */
const CHECK_EVERY_MS = 1_000
/** Longer than any fetcher goes back. */
const REMEMBER_MS = 600_000

const { values: options, positionals: networks } = parseArgs({
  allowPositionals: true,
  options: {
    store: { type: 'string', default: 'sentinel-metrics' },
    host: { type: 'string', default: '127.0.0.1' },
    port: { type: 'string', default: '9464' },
  },
})

mkdirSync(options.store, { recursive: true })
const store = summing((line) => {
  const { time } = JSON.parse(line) as { time: string }
  appendFileSync(join(options.store, `${time.slice(0, 10)}.ndjson`), `${line}\n`)
})

const server = createServer((request, response) => {
  if (request.url !== '/metrics') response.writeHead(404).end()
  else response.setHeader('Content-Type', 'text/plain; version=0.0.4').end(exposition())
})
await once(server.listen(Number(options.port), options.host).unref(), 'listening')

const fetchers = new Set<ChildProcess>()
/** Up to when the calls of each machine are counted. */
const countedToMs = new Map<string, number>()
let desired = 0

// In Kubernetes, the command would be `kubectl scale`. Here it passes the number to this process.
const SCALE = 'rollcall group scale sentinel-fetchers -- echo {desired}'
// If this process is killed, the input closes. A scaler that ran on would keep the lead from the next pool.
const END_WITH_INPUT = 'exec 3<&0; (read _ <&3; kill $$) >/dev/null 2>&1 &'
const scaler = spawn('sh', ['-c', `${END_WITH_INPUT} exec ${SCALE}`], {
  stdio: ['pipe', 'pipe', 'inherit'],
})
createInterface({ input: scaler.stdout }).on('line', (line) => {
  resize(Number(line))
})
scaler.on('close', (code) => {
  process.exitCode = scaler.killed ? 0 : (code ?? 1)
  resize(0)
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => scaler.kill())

setInterval(() => {
  resize(desired)
  for (const [shard, toMs] of countedToMs) {
    if (toMs < Date.now() - REMEMBER_MS) countedToMs.delete(shard)
  }
}, CHECK_EVERY_MS).unref()

function resize(size: number): void {
  desired = size
  const running = [...fetchers].filter(({ killed }) => !killed)
  // At SIGTERM, a fetcher hands over its machines.
  for (const fetcher of running.slice(size)) fetcher.kill()
  for (let have = running.length; have < size; have += 1) {
    const fetcher = fork(join(import.meta.dirname, 'fetcher.ts'), networks)
    fetchers.add(fetcher)
    fetcher.on('message', receive).on('close', () => fetchers.delete(fetcher))
  }
}

/** Skips the seconds that a fetcher repeats because its predecessor could not save a checkpoint. */
function receive({ shard, toMs, rows }: Answer): void {
  const fromMs = countedToMs.get(shard) ?? 0
  countedToMs.set(shard, Math.max(fromMs, toMs))
  const fresh = rows.filter(({ atMs }) => atMs >= fromMs)
  for (const row of fresh) count(row)
  void store(fresh)
}
