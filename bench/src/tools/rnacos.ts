/**
 * r-nacos, a server of Nacos' protocol in Rust, as a single node on loopback.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { Child, freePort, until, type Core } from '@rollcall/runtime/testing'
import { Leftovers } from './leftovers.ts'
import { temporaryFolder } from './temporary-folder.ts'

const PROGRAM = process.env['ROLLCALL_BENCH_RNACOS'] ?? 'rnacos'
const READY_WITHIN_MS = 10_000
/** After some of its starts, r-nacos never stores a configuration. */
const STARTS_MAX = 5
/** Longer than any run. */
const TTL_SECONDS = 3_600

export const RNACOS_ADVICE =
  'r-nacos is not on the PATH. Install the crate rnacos, or name the program in ROLLCALL_BENCH_RNACOS.'

/** A running r-nacos. Disposing of it kills the process and removes its data. */
export interface Rnacos extends AsyncDisposable {
  readonly url: string
  readonly grpcPort: number
  readonly pid: number
  /** With the version. */
  readonly name: string
}

/** Returns the name with the version, or undefined if the program is missing. */
export async function rnacosName(): Promise<string | undefined> {
  const printed = await promisify(execFile)(PROGRAM, ['--version']).catch(() => undefined)
  return printed && `r-nacos ${printed.stdout.trim().split(' ').at(-1)}`
}

/** Waits until it answers. Rejects with advice if the program is missing. */
export async function startRnacos(core: Core): Promise<Rnacos> {
  const name = await rnacosName()
  if (name === undefined) throw new Error(RNACOS_ADVICE)
  for (let starts = 1; ; starts += 1) {
    try {
      return await startOnce(name, core)
    } catch (error) {
      if (starts === STARTS_MAX) throw error
    }
  }
}

async function startOnce(name: string, core: Core): Promise<Rnacos> {
  await using started = new Leftovers()
  const folder = started.use(await temporaryFolder())
  const [httpPort, grpcPort] = [await freePort(), await freePort()]
  const env = {
    RNACOS_SDK_HOST: '127.0.0.1',
    RNACOS_CONSOLE_HOST: '127.0.0.1',
    RNACOS_HTTP_PORT: String(httpPort),
    RNACOS_GRPC_PORT: String(grpcPort),
    RNACOS_HTTP_CONSOLE_PORT: String(await freePort()),
    RNACOS_DATA_DIR: folder.path,
    RNACOS_NAMING_HEALTH_TIMEOUT_SECOND: String(TTL_SECONDS),
    RNACOS_NAMING_INSTANCE_TIMEOUT_SECOND: String(2 * TTL_SECONDS),
    // The default level logs each request.
    RUST_LOG: 'error',
  }
  const child = started.use(new Child({ program: PROGRAM, args: [], cwd: folder.path, env, core }))
  const url = `http://127.0.0.1:${httpPort}`
  const answers = async (): Promise<true | undefined> =>
    child.hasEnded || (await storesConfigurations(url).catch(() => false)) || undefined
  await until('r-nacos answers', answers, { withinMs: READY_WITHIN_MS })
  if (child.hasEnded) throw new Error(`r-nacos has ended:\n${child.output}`)
  const leftovers = started.move()
  return {
    url,
    grpcPort,
    pid: child.pid,
    name,
    [Symbol.asyncDispose]: () => leftovers[Symbol.asyncDispose](),
  }
}

/** Reads the configuration back, since r-nacos may confirm one that it has not stored. */
async function storesConfigurations(url: string): Promise<boolean> {
  const configs = `${url}/nacos/v1/cs/configs`
  const body = new URLSearchParams({ dataId: 'ready', group: 'bench', content: 'stored' })
  await (await fetch(configs, { method: 'POST', body })).text()
  return (await (await fetch(`${configs}?dataId=ready&group=bench`)).text()) === 'stored'
}
