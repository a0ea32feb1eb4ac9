/**
 * Real members of the etcd under test: processes on loopback with temporary data.
 *
 * @module
 */

import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import { Child, freePort } from '@rollcall/runtime/testing'
import { etcdProgram } from '../../../../../scripts/programs/etcd.mjs'

const READY_WITHIN_MS = 30_000
/** For requests to the gateway, because a stopped member never answers. */
const ANSWER_WITHIN_MS = 5_000
const never = new AbortController().signal

export interface EtcdMembersOptions {
  readonly members: number
  /** Additional options of each member, such as `quota-backend-bytes`. */
  readonly options?: Readonly<Record<string, string>>
  /** Clients then need TLS, and a certificate of the same authority. */
  readonly tls?: EtcdTlsFiles
  /** Returns the URL that the other members use for a member, for example that of a proxy. */
  readonly peersVia?: (url: string, at: number) => Promise<string>
}

/** Paths of PEM files. */
export interface EtcdTlsFiles {
  readonly ca: string
  readonly cert: string
  readonly key: string
}

/** One process, which can be stopped and restarted with its data. */
export class EtcdMember {
  readonly url: string
  readonly #healthUrl: string
  readonly #program: string
  readonly #args: readonly string[]
  #child: Child | undefined

  constructor(urls: { client: string; health: string }, program: string, args: readonly string[]) {
    this.url = urls.client
    this.#healthUrl = urls.health
    this.#program = program
    this.#args = args
  }

  start(): void {
    this.#child = new Child({ program: this.#program, args: this.#args })
  }

  /** Pauses or continues the process. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.signal(signal)
  }

  async kill(): Promise<void> {
    await this.#child?.kill9()
  }

  async untilReady(): Promise<void> {
    const deadlineMs = systemClock.monotonicMs() + READY_WITHIN_MS
    for (;;) {
      try {
        const { status } = await fetch(`${this.#healthUrl}/health`)
        if (status === 200) return
      } catch {
        // It is not ready yet.
      }
      if (this.#child?.hasEnded !== false || systemClock.monotonicMs() > deadlineMs) {
        throw new Error(`etcd does not answer:\n${this.#child?.output.slice(-4_000)}`)
      }
      await systemClock.sleep(50, never)
    }
  }
}

/** A cluster for one test. Disposing of it kills the members and deletes their data. */
export class EtcdMembers implements AsyncDisposable {
  readonly members: readonly EtcdMember[]
  readonly #folder: string

  private constructor(members: readonly EtcdMember[], folder: string) {
    this.members = members
    this.#folder = folder
  }

  static async start({
    members,
    options = {},
    tls,
    peersVia = (url) => Promise.resolve(url),
  }: EtcdMembersOptions): Promise<EtcdMembers> {
    const program = etcdProgram().path
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-etcd-'))
    const ports = await Promise.all(Array.from({ length: 3 * members }, freePort))
    const url = (at: number) => `http://127.0.0.1:${ports[at] ?? 0}`
    const peers = await Promise.all(
      Array.from({ length: members }, (_, at) => peersVia(url(members + at), at)),
    )
    const all = peers.map((peer, at) => `m${at}=${peer}`).join(',')
    const started = Array.from({ length: members }, (_, at) => {
      const client = tls ? `https://localhost:${ports[at] ?? 0}` : url(at)
      const health = url(2 * members + at)
      const settings = {
        name: `m${at}`,
        'data-dir': join(folder, `m${at}`),
        'listen-client-urls': client.replace('localhost', '127.0.0.1'),
        'advertise-client-urls': client,
        'listen-metrics-urls': health,
        'listen-peer-urls': url(members + at),
        'initial-advertise-peer-urls': peers[at] ?? '',
        'initial-cluster': all,
        'log-level': 'error',
        ...(tls && {
          'cert-file': tls.cert,
          'key-file': tls.key,
          'trusted-ca-file': tls.ca,
          'client-cert-auth': 'true',
        }),
        ...options,
      }
      const args = Object.entries(settings).map(([name, value]) => `--${name}=${value}`)
      return new EtcdMember({ client, health }, program, args)
    })
    for (const member of started) member.start()
    const cluster = new EtcdMembers(started, folder)
    try {
      for (const member of started) await member.untilReady()
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
    return cluster
  }

  get endpoints(): readonly string[] {
    return this.members.map(({ url }) => url)
  }

  /** Copies the folders of the running members, as a snapshot of their disks would. */
  copyFolders(): void {
    for (const member of this.members) member.signal('SIGSTOP')
    this.#replaceFolders({ from: 'm', to: 'copy' })
    for (const member of this.members) member.signal('SIGCONT')
  }

  /** Kills all members, and starts them with the folders of the last `copyFolders`. */
  async restartFromCopy(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()))
    this.#replaceFolders({ from: 'copy', to: 'm' })
    for (const member of this.members) member.start()
    for (const member of this.members) await member.untilReady()
  }

  #replaceFolders({ from, to }: { readonly from: string; readonly to: string }): void {
    for (const at of this.members.keys()) {
      const target = join(this.#folder, `${to}${at}`)
      rmSync(target, { recursive: true, force: true })
      cpSync(join(this.#folder, `${from}${at}`), target, { recursive: true })
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

/** Sends a JSON request to the gateway of a member, as another user of the etcd might. */
export async function askEtcd(
  url: string,
  path: string,
  body: Readonly<Record<string, unknown>>,
): Promise<Readonly<Record<string, unknown>>> {
  const answer = await fetch(`${url}/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
  })
  const text = await answer.text()
  if (!answer.ok) throw new Error(`${path} was answered with ${answer.status}: ${text}`)
  return JSON.parse(text) as Readonly<Record<string, unknown>>
}
