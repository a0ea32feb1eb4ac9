/**
 * Encodes a request of Prometheus' remote write 1.0: a `WriteRequest` in Snappy's block format. Pure.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import protobuf from 'protobufjs/minimal.js'
import snappy from 'snappyjs'
import type { Sample } from './counters.ts'

/** Samples with the labels of their machine. */
export interface MachineSamples {
  /** The results of `labelOf`, in the order of their names, between `__name__` and `resource`. */
  readonly labels: readonly Uint8Array[]
  readonly samples: readonly Sample[]
}

/** Protobuf tags: the field number shifted left by three bits, combined with the wire type. */
const TAG = {
  series: 0x0a,
  label: 0x0a,
  sample: 0x12,
  name: 0x0a,
  text: 0x12,
  value: 0x09,
  time: 0x10,
}

const nameLabels = new Map<string, Uint8Array>()

/** Returns the headers that the specification requires. `version` is that of Rollcall. */
export function writeHeadersOf(version: string): Readonly<Record<string, string>> {
  return {
    'content-type': 'application/x-protobuf',
    'content-encoding': 'snappy',
    'user-agent': `rollcall/${version}`,
    'x-prometheus-remote-write-version': '0.1.0',
  }
}

export function labelOf(name: string, text: string): Uint8Array {
  const writer = protobuf.Writer.create().uint32(TAG.name).string(name)
  return Uint8Array.from(writer.uint32(TAG.text).string(text).finish())
}

export function writeRequestOf(machines: readonly MachineSamples[]): Uint8Array {
  const writer = protobuf.Writer.create()
  const resourceLabels = new Map<string, Uint8Array>()
  for (const { labels, samples } of machines) {
    for (const { name, resource, atMs, value } of samples) {
      writer.uint32(TAG.series).fork()
      writer.uint32(TAG.label).bytes(cached(nameLabels, '__name__', name))
      for (const label of labels) writer.uint32(TAG.label).bytes(label)
      if (resource !== undefined) {
        writer.uint32(TAG.label).bytes(cached(resourceLabels, 'resource', resource))
      }
      writer.uint32(TAG.sample).fork().uint32(TAG.value).double(value).uint32(TAG.time).int64(atMs)
      writer.ldelim().ldelim()
    }
  }
  return snappy.compress(writer.finish())
}

function cached(labels: Map<string, Uint8Array>, name: string, text: string): Uint8Array {
  return getOrAdd(labels, text, () => labelOf(name, text))
}
