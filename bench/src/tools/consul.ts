/**
 * A Consul server of one member, on loopback and without calls to other machines.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { Child, freePort, until, type Core } from '@rollcall/runtime/testing'
import { findProgram } from '../../../scripts/programs/conda.ts'
import { Leftovers } from './leftovers.ts'
import { temporaryFolder } from './temporary-folder.ts'

const READY_WITHIN_MS = 60_000

export const CONSUL_ADVICE =
  'Consul is not on the PATH. Install it or micromamba, which gets it from conda-forge, or name the program in ROLLCALL_BENCH_CONSUL.'

/** A running Consul. Disposing of it kills the process and removes its data. */
export interface Consul extends AsyncDisposable {
  readonly url: string
  readonly dnsPort: number
  readonly pid: number
}

/** Returns undefined if Consul cannot be had. */
export async function consulVersion(): Promise<string | undefined> {
  return (await findProgram('consul').catch(() => undefined))?.version
}

/** Waits until the member leads. `settings` are added to its configuration, and `options` to its command. */
export async function startConsul(
  core: Core,
  settings: Readonly<Record<string, unknown>> = {},
  options: readonly string[] = [],
): Promise<Consul> {
  await using started = new Leftovers()
  const folder = started.use(await temporaryFolder())
  const ports = {
    http: await freePort(),
    dns: await unlockedPort(),
    server: await freePort(),
    serf_lan: await unlockedPort(),
    serf_wan: -1,
    grpc: -1,
    ...(settings['ports'] as object | undefined),
  }
  const config = {
    ...settings,
    server: true,
    bootstrap_expect: 1,
    node_name: 'bench',
    data_dir: folder.path,
    bind_addr: '127.0.0.1',
    client_addr: '127.0.0.1',
    ports,
    disable_update_check: true,
    log_level: 'err',
  }
  const args = ['agent', '-hcl', JSON.stringify(config), ...options]
  const { path: program } = await findProgram('consul')
  const child = started.use(new Child({ program, args, core }))
  const url = `http://127.0.0.1:${ports.http}`
  const leads = async (): Promise<true | undefined> => {
    if (child.hasEnded) return true
    const answer = await fetch(`${url}/v1/catalog/service/consul`).catch(() => undefined)
    return (await answer?.text())?.includes('"bench"') || undefined
  }
  await until('Consul leads', leads, { withinMs: READY_WITHIN_MS })
  if (child.hasEnded) throw new Error(`Consul has ended:\n${child.output}`)
  const leftovers = started.move()
  return {
    url,
    dnsPort: ports.dns,
    pid: child.pid,
    [Symbol.asyncDispose]: () => leftovers[Symbol.asyncDispose](),
  }
}

/** Returns a port for both TCP and UDP. `freePort` keeps the UDP port as its lock. */
export async function unlockedPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}
