/**
 * Takes remote writes as Prometheus does: one old or unordered sample fails the whole request.
 *
 * @module
 */

import type { StoreAnswer } from '@rollcall/sentinel'
import protobuf from 'protobufjs'
import snappy from 'snappyjs'

type Points = [atMs: number, value: number][]

interface Decoded {
  readonly timeseries: readonly {
    readonly labels: readonly { name: string; value: string }[]
    readonly samples: readonly { value: number; timestamp: number }[]
  }[]
}

const REQUEST = protobuf
  .parse(
    `syntax = "proto3";
    message WriteRequest { repeated TimeSeries timeseries = 1; }
    message TimeSeries { repeated Label labels = 1; repeated Sample samples = 2; }
    message Label { string name = 1; string value = 2; }
    message Sample { double value = 1; int64 timestamp = 2; }`,
  )
  .root.lookupType('WriteRequest')

export class Receiver {
  readonly shownUrl = 'http://store/write'
  /** By the values of the labels, joined with spaces. */
  readonly series = new Map<string, Points>()
  oldestMs = 0
  requests = 0
  /** May replace the answer to a request with these series. */
  script: (series: readonly string[]) => StoreAnswer | undefined = () => undefined

  async post({ body }: { readonly body: Uint8Array | string }): Promise<StoreAnswer> {
    this.requests += 1
    const message = REQUEST.decode(snappy.uncompress(body as Uint8Array))
    const { timeseries } = REQUEST.toObject(message, { longs: Number, defaults: true }) as Decoded
    const keys = timeseries.map(({ labels }) => labels.map(({ value }) => value).join(' '))
    const scripted = this.script(keys)
    if (scripted) return scripted
    const changed = new Map<string, Points>()
    for (const [at, { labels, samples }] of timeseries.entries()) {
      const names = labels.map(({ name }) => name)
      if (names.join() !== names.toSorted().join()) return { status: 400, text: 'unsorted labels' }
      const key = keys[at] ?? ''
      const points = changed.get(key) ?? [...(this.series.get(key) ?? [])]
      changed.set(key, points)
      for (const { timestamp, value } of samples) {
        const [lastMs = 0, last] = points.at(-1) ?? []
        if (timestamp < this.oldestMs) return { status: 400, text: 'out of bounds\n' }
        if (timestamp < lastMs) return { status: 400, text: 'out of order sample\n' }
        if (timestamp > lastMs) points.push([timestamp, value])
        else if (value !== last) return { status: 400, text: 'duplicate sample for timestamp\n' }
      }
    }
    for (const [key, points] of changed) this.series.set(key, points)
    return Promise.resolve({ status: 204, text: '' })
  }

  last(key: string): number | undefined {
    return this.series.get(key)?.at(-1)?.[1]
  }

  /** What a node computes for the range from `fromMs`, which is exclusive, to `toMs`. */
  growth(key: string, [fromMs, toMs]: readonly [number, number], idleMs: number): number {
    const within = (afterMs: number, untilMs: number) =>
      (this.series.get(key) ?? []).filter(([atMs]) => atMs > afterMs && atMs <= untilMs)
    const inside = within(fromMs, toMs)
    const before = within(fromMs - idleMs, fromMs).at(-1) ?? inside[0]
    return (inside.at(-1)?.[1] ?? before?.[1] ?? 0) - (before?.[1] ?? 0)
  }

  [Symbol.dispose](): void {}
}
