/**
 * Processes of `rollcall work`, judged by what their commands print themselves.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { until, type Child } from '@rollcall/runtime/testing'
import { descendantsOf, sendSignal } from './processes.ts'
import { startCli } from './run-cli.ts'

/** The time in which a worker had a shard, in epoch milliseconds. */
interface Span {
  readonly worker: string
  readonly shard: string
  readonly fromMs: number
  /** Undefined while it works on it. */
  readonly toMs: number | undefined
}

/** Prints when it starts and ends, and runs until SIGTERM. */
const COMMAND = `
say() { echo "$(date +%s%3N) $1 $ROLLCALL_SHARD"; }
trap 'say end; exit 0' TERM
say start
while :; do sleep 0.1; done`

export class ShardWorkers implements AsyncDisposable {
  readonly #options: readonly string[]
  readonly #workers = new Map<string, Child>()
  /** When a worker was killed, with its commands. */
  readonly #killedAtMs = new Map<string, number>()

  /** `options` are those of each worker. */
  constructor(options: readonly string[]) {
    this.#options = options
  }

  /** `more`: further options of this worker. */
  start(worker: string, ...more: readonly string[]): void {
    const options = ['--member', worker, ...this.#options, ...more]
    const args = ['work', 'g', ...options, '--', 'sh', '-c', COMMAND]
    this.#workers.set(worker, startCli(args))
  }

  /** Kills a worker and its commands at once, as the loss of its machine does. */
  async kill9(worker: string): Promise<void> {
    const child = this.#workers.get(worker)
    if (!child) return
    const all = [child.pid, ...descendantsOf(child.pid)]
    for (const pid of all) sendSignal(pid, 'SIGSTOP')
    for (const pid of all) sendSignal(pid, 'SIGKILL')
    this.#killedAtMs.set(worker, systemClock.wallMs())
    await child.ended
  }

  /** Returns the shards of each worker now. */
  owned(): Readonly<Record<string, readonly string[]>> {
    const current = this.spans().filter(({ toMs }) => toMs === undefined)
    return Object.fromEntries(
      Array.from(this.#workers.keys(), (worker) => [
        worker,
        current.flatMap((span) => (span.worker === worker ? [span.shard] : [])).sort(),
      ]),
    )
  }

  /** Waits until the workers have this many shards each, sorted. */
  async untilLoads(...loads: readonly number[]): Promise<void> {
    await until(`the loads are ${loads.join(', ')}`, () => {
      const now = Object.values(this.owned()).map(({ length }) => length)
      return now.sort().join() === loads.join() || undefined
    })
  }

  spans(): readonly Span[] {
    const spans: Span[] = []
    for (const [worker, { stdout }] of this.#workers) {
      const open = new Map<string, number>()
      for (const line of stdout) {
        const [atMs = '', event, shard = ''] = line.split(' ')
        if (event === 'start') open.set(shard, Number(atMs))
        else {
          spans.push({ worker, shard, fromMs: open.get(shard) ?? NaN, toMs: Number(atMs) })
          open.delete(shard)
        }
      }
      const toMs = this.#killedAtMs.get(worker)
      for (const [shard, fromMs] of open) spans.push({ worker, shard, fromMs, toMs })
    }
    return spans
  }

  /** Returns the spans in which two workers had the same shard. */
  overlaps(): readonly (readonly [Span, Span])[] {
    const all = this.spans().toSorted((left, right) => left.fromMs - right.fromMs)
    return all.flatMap((span, at) =>
      all
        .slice(at + 1)
        .filter(({ shard, fromMs }) => shard === span.shard && fromMs < (span.toMs ?? Infinity))
        .map((other) => [span, other] as const),
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const worker of this.#workers.keys()) await this.kill9(worker)
  }
}
