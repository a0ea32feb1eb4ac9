/**
 * Starts a node of one version, with all its protocols on loopback.
 *
 * @module
 */

import { freeNacosPorts, freePort } from '@rollcall/runtime/testing'
import { startServer, type Server } from '../../support/spawn-server.ts'

/** A release, or the checkout. */
export interface Build {
  readonly version: string
  /** The path of its `rollcall` command. */
  readonly command: string
}

export interface NodeOptions {
  /** Further options of `rollcall server`. */
  readonly args?: readonly string[]
  /** Default: free ports. */
  readonly ports?: { readonly http: number; readonly grpc: number }
  /** The `IP:PORT` of each server that the node may call. All other connections are refused. */
  readonly reachable?: readonly string[]
}

export interface RunningNode {
  readonly server: Server
  readonly ports: { readonly http: number; readonly grpc: number; readonly dns: number }
}

/** `freePort` holds the UDP port on 127.0.0.1 as its lock, so DNS needs another loopback address. */
export const DNS_HOST = '127.0.0.2'

const PRELOADS = ['confine-network.mjs', 'slow-clock.mjs']
  .map((file) => `--import=${new URL(file, import.meta.url).href}`)
  .join(' ')

/** Starts a node and waits until it is ready. */
export async function startNode(build: Build, options: NodeOptions): Promise<RunningNode> {
  const { args = [], reachable = [], ports: reserved = await freeNacosPorts() } = options
  const ports = { ...reserved, dns: await freePort() }
  const server = await startServer({
    command: build.command,
    http: `127.0.0.1:${ports.http}`,
    args: [
      '--id=n1',
      `--nacos-grpc=127.0.0.1:${ports.grpc}`,
      `--dns=${DNS_HOST}:${ports.dns}`,
      '--dns-domain=rollcall,consul',
      '--dns-resolver=none',
      ...args,
    ],
    env: {
      NODE_OPTIONS: PRELOADS,
      COMPARISON_REACHABLE: reachable.join(),
      // Many variants of a call become long polls that nothing ends.
      ROLLCALL_LIMITS_WAIT_MAX_MS: '20',
    },
  })
  return { server, ports }
}
