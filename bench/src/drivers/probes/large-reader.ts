/**
 * Driver: sends each request that it is told, and discards the answer. It has a low priority and
 * does not decompress, so that it does not delay the probe on the same core.
 *
 * @module
 */

import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { constants, setPriority } from 'node:os'
import { systemClock } from '@rollcall/runtime'
import type { Request } from '../../clients/requests.ts'
import { commands, input, report } from '../conversation.ts'
import { Occurrences } from '../watchers/occurrences.ts'

export interface Reading {
  /** `{index}` in its path stands for Consul's index in the previous answer. */
  readonly request: Request
  /** A text to count in an answer that is not compressed. */
  readonly counted?: string
  /** A stream is closed when it has sent this text. */
  readonly endsWith?: string
}

export interface Read {
  readonly status: number
  readonly isCompressed: boolean
  readonly bytes: number
  readonly tookMs: number
  readonly count: number
  /** The start of the body. */
  readonly start: string
}

const START_BYTES = 400

const { url } = input() as { readonly url: string }
let index = '1'

// On Linux, each thread has its own priority.
for (const thread of readdirSync('/proc/self/task')) {
  setPriority(Number(thread), constants.priority.PRIORITY_BELOW_NORMAL)
}
for await (const line of commands()) report('read', await read(JSON.parse(line) as Reading))
process.exit(0)

async function read({ request, counted, endsWith }: Reading): Promise<Read> {
  const sinceMs = systemClock.monotonicMs()
  const options = { method: request.method, headers: Object.fromEntries(request.headers) }
  const asking = httpRequest(url + request.path.replace('{index}', index), options)
  const [response] = (await once(asking.end(request.body?.text), 'response')) as [IncomingMessage]
  index = String(response.headers['x-consul-index'] ?? index)
  const isCompressed = response.headers['content-encoding'] === 'gzip'
  const [items, ends] = [counted, endsWith].map((text) =>
    text === undefined || isCompressed ? undefined : new Occurrences(text),
  )
  let bytes = 0
  let start = ''
  for await (const chunk of response as AsyncIterable<Buffer>) {
    if (bytes === 0 && !isCompressed) start = chunk.toString('utf8', 0, START_BYTES)
    bytes += chunk.length
    items?.feed(chunk)
    ends?.feed(chunk)
    if (ends?.count) break
  }
  const tookMs = systemClock.monotonicMs() - sinceMs
  const { statusCode: status = 0 } = response
  return { status, isCompressed, bytes, tookMs, count: items?.count ?? 0, start }
}
