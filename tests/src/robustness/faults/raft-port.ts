/**
 * The raft port of a node with a proxy, through which the other members connect.
 *
 * A node tells the others the address at which its etcd listens. So the proxy has this address, and
 * the node runs a script in place of etcd that changes the address on which etcd listens.
 * The node only starts etcd while the address is free, so the proxy only listens while etcd runs.
 *
 * @module
 */

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { start, systemClock, type RunningActor } from '@rollcall/runtime'
import { freePort, temporaryFolder, type TemporaryFolder } from '@rollcall/runtime/testing'
import { etcdProgram } from '../../../../scripts/programs/etcd.mjs'
import { runs } from '../../support/processes.ts'
import { PeerProxy } from './peer-proxy.ts'

const LOOK_EVERY_MS = 20

export class RaftPort implements AsyncDisposable {
  readonly proxy: PeerProxy
  readonly #folder: TemporaryFolder
  readonly #following: RunningActor

  private constructor(proxy: PeerProxy, folder: TemporaryFolder) {
    this.proxy = proxy
    this.#folder = folder
    this.#following = start({ run: (signal) => this.#follow(signal) })
  }

  static async open(): Promise<RaftPort> {
    const address = `127.0.0.1:${await freePort()}`
    const port = new RaftPort(await PeerProxy.before(address), await temporaryFolder())
    await writeFile(port.#script, scriptFor(address), { mode: 0o700 })
    return port
  }

  /** The options of the node. */
  get args(): readonly string[] {
    return ['--raft', new URL(this.proxy.url).host, '--etcd-bin', this.#script]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#following[Symbol.asyncDispose]()
    await this.proxy[Symbol.asyncDispose]()
    await this.#folder[Symbol.asyncDispose]()
  }

  async #follow(signal: AbortSignal): Promise<void> {
    do {
      // The file is missing before the first start.
      const pid = await readFile(`${this.#script}.pid`, 'utf8').catch(() => '')
      if (pid !== '' && runs(Number(pid))) await this.proxy.listen()
      else this.proxy.unlisten()
    } while (await systemClock.sleep(LOOK_EVERY_MS, signal))
  }

  get #script(): string {
    return join(this.#folder.path, 'etcd')
  }
}

function scriptFor(address: string): string {
  return `#!/bin/sh
for option do
  shift
  case $option in --listen-peer-urls=http*)
    option=--listen-peer-urls=http://${address},\${option#*,}
    echo $$ > "$0.pid"
  esac
  set -- "$@" "$option"
done
exec '${etcdProgram().path}' "$@"
`
}
