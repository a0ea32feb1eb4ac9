/**
 * The stores of `rollcall sentinel fetch`, and how far each has all machines. One resource of each
 * machine passes one call a second, so its sums show which seconds have arrived.
 *
 * @module
 */

import { closeSync, openSync, readdirSync, readSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Child, freePort, until } from '@rollcall/runtime/testing'
import { findProgram } from '../../../scripts/programs/conda.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'

export interface WatchedStore extends AsyncDisposable {
  /** The options of the command. */
  readonly args: readonly string[]
  /** Returns the end of the last second that it has of all machines. Throws if a sum is wrong. */
  readonly completeToMs: () => Promise<number>
}

export interface Fleet {
  readonly machines: number
  readonly firstMs: number
}

const RESOURCE = '/api/orders/0'
const ROW = /^\{"time":"([^"]+)","app":"[^"]+","resource":"\/api\/orders\/0",.*"pass":(\d+),/gm

export async function openFolder({ machines, firstMs }: Fleet): Promise<WatchedStore> {
  const folder = await temporaryFolder()
  const offsets = new Map<string, number>()
  const sums = new Map<number, number>()
  let toMs = firstMs
  const completeToMs = (): Promise<number> => {
    for (const name of readdirSync(folder.path).filter((one) => one.endsWith('.ndjson'))) {
      const text = wholeLines(join(folder.path, name), offsets.get(name) ?? 0)
      offsets.set(name, (offsets.get(name) ?? 0) + text.length)
      for (const [, time = '', pass] of text.matchAll(ROW)) {
        const sum = (sums.get(Date.parse(time)) ?? 0) + Number(pass)
        if (sum > machines) throw new Error(`The second ${time} was counted twice.`)
        sums.set(Date.parse(time), sum)
      }
    }
    while (sums.get(toMs) === machines) toMs += 1_000
    return Promise.resolve(toMs)
  }
  const dispose = (): PromiseLike<void> => folder[Symbol.asyncDispose]()
  return { args: ['--store', folder.path], completeToMs, [Symbol.asyncDispose]: dispose }
}

function wholeLines(path: string, offset: number): string {
  const bytes = Buffer.allocUnsafe(statSync(path).size - offset)
  const fd = openSync(path, 'r')
  const length = readSync(fd, bytes, 0, bytes.length, offset)
  closeSync(fd)
  return bytes.toString('latin1', 0, bytes.subarray(0, length).lastIndexOf('\n') + 1)
}

/** A real Prometheus. It may use both cores, since that of the load has no room for it. */
export async function openPrometheus({ machines, firstMs }: Fleet): Promise<WatchedStore> {
  await using started = new Leftovers()
  const { path } = started.use(await temporaryFolder())
  const address = `127.0.0.1:${await freePort()}`
  writeFileSync(join(path, 'prometheus.yml'), '')
  const args = [
    `--config.file=${path}/prometheus.yml`,
    `--storage.tsdb.path=${path}/data`,
    `--web.listen-address=${address}`,
    '--web.enable-remote-write-receiver',
  ]
  const { path: program } = await findProgram('prometheus')
  started.use(new Child({ program, args }))
  await until(
    'Prometheus is ready',
    async () => (await fetch(`http://${address}/-/ready`)).ok || undefined,
  )
  const ask = async (query: string): Promise<number> => {
    const answer = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(query)}`)
    const { data } = (await answer.json()) as { data: { result: { value: [number, string] }[] } }
    return Number(data.result[0]?.value[1] ?? 0)
  }
  const series = `sentinel_passed_total{resource="${RESOURCE}"}`
  let isWhole = false
  const completeToMs = async (): Promise<number> => {
    isWhole ||= (await ask(`count(${series})`)) === machines
    // The total of a machine is the number of its seconds, so a wrong one shows as a wrong delay.
    return isWhole ? firstMs + 1_000 * (await ask(`min(${series})`)) : firstMs
  }
  const parts = started.move()
  return {
    args: ['--remote-write', `http://${address}/api/v1/write`],
    completeToMs,
    [Symbol.asyncDispose]: () => parts[Symbol.asyncDispose](),
  }
}
