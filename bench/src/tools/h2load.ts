/**
 * h2load on its own core, with one gRPC call as the body of every request.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, type Core } from '@rollcall/runtime/testing'
import { GRPC_HEADERS } from './grpc-call.ts'
import { temporaryFolder } from './temporary-folder.ts'

/** The number of connections, and of concurrent calls on each. */
export interface Shape {
  readonly connections: number
  readonly streams: number
}

/** Three ways to have 64 concurrent calls. */
export const SHAPES: readonly Shape[] = [
  { connections: 1, streams: 64 },
  { connections: 8, streams: 8 },
  { connections: 64, streams: 1 },
]

export interface H2loadOptions {
  readonly program: string
  readonly env: Readonly<Record<string, string>>
  readonly core: Core
  readonly url: string
  /** The body of every request: gRPC frames. */
  readonly body: Uint8Array
  readonly shape: Shape
  readonly seconds: number
}

export interface H2loadResult {
  readonly perSecond: number
  readonly requests: number
  /** The average size of an answer without headers, in bytes. */
  readonly dataBytesEach: number
}

/** Runs h2load once. Rejects if a request failed. */
export async function runH2load(options: H2loadOptions): Promise<H2loadResult> {
  const { program, env, core, url, shape, seconds } = options
  await using folder = await temporaryFolder()
  const body = join(folder.path, 'body')
  await writeFile(body, options.body)
  const headers = Object.entries(GRPC_HEADERS).flatMap(([name, value]) => [
    '-H',
    `${name}: ${value}`,
  ])
  const args = ['-t1', '-c', String(shape.connections), '-m', String(shape.streams), '-d', body]
  const time = ['-D', String(seconds)]
  await using child = new Child({
    program,
    args: [...args, ...time, ...headers, url],
    core,
    env,
  })
  await child.succeed()
  return parseH2load(child.stdout.join('\n'))
}

/** Parses the output. Throws if the format is unexpected or a request failed. */
export function parseH2load(text: string): H2loadResult {
  const numbers = (pattern: RegExp): number[] => {
    const found = pattern.exec(text)
    if (!found) throw new Error(`h2load did not print ${pattern.source}:\n${text}`)
    return found.slice(1).map(Number)
  }
  const [perSecond = 0] = numbers(/^finished in [^,]+, ([\d.]+) req\/s/m)
  const [succeeded = 0, ...wrong] = numbers(
    /^requests: .* (\d+) succeeded, (\d+) failed, (\d+) errored, (\d+) timeout/m,
  )
  const [, ...others] = numbers(/^status codes: (\d+) 2xx, (\d+) 3xx, (\d+) 4xx, (\d+) 5xx/m)
  const [dataBytes = 0] = numbers(/^traffic: .* \(\d+\) headers .* \((\d+)\) data/m)
  const bad = [...wrong, ...others].reduce((sum, count) => sum + count, 0)
  if (bad > 0 || succeeded === 0) throw new Error(`Requests of h2load failed:\n${text}`)
  return { perSecond, requests: succeeded, dataBytesEach: dataBytes / succeeded }
}
