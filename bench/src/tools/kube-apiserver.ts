/**
 * A real `kube-apiserver` with its own etcd. Both listen on loopback, and call nothing else.
 *
 * @module
 */

import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { join } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import {
  Child,
  createAuthority,
  freePort,
  until,
  type ChildOptions,
} from '@rollcall/runtime/testing'
import { findProgram } from '../../../scripts/programs/conda.ts'

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

export interface Sent {
  /** That of `PATCH` is a merge patch. */
  readonly body?: object | undefined
  /** Default: that of the administrator. */
  readonly token?: string
}

interface Access {
  readonly url: string
  readonly ca: string
  readonly kubeconfig: string
  readonly caText: string
  readonly adminToken: string
}

/** Disposing of it kills the process. Calls are those of an administrator. */
export class ApiServer implements AsyncDisposable {
  readonly url: string
  /** The file with the authority of its certificate. */
  readonly ca: string
  /** The file with which `kubectl` and `helm` act as the administrator. */
  readonly kubeconfig: string
  readonly adminToken: string
  readonly #caText: string
  readonly #command: ChildOptions
  #child: Child | undefined

  constructor(access: Access, command: ChildOptions) {
    this.url = access.url
    this.ca = access.ca
    this.kubeconfig = access.kubeconfig
    this.adminToken = access.adminToken
    this.#caText = access.caText
    this.#command = command
  }

  /** Starts the process, after `kill9` on the same port, and waits until it is ready. */
  async start(): Promise<void> {
    const child = new Child(this.#command)
    this.#child = child
    const isReady = async () => (await this.send('GET', '/readyz')).status === 200 || undefined
    try {
      await until('kube-apiserver is ready', () => child.hasEnded || isReady())
      if (child.hasEnded) throw new Error(`kube-apiserver has ended:\n${child.output}`)
    } catch (error) {
      await child.kill9()
      throw error
    }
  }

  async kill9(): Promise<void> {
    await this.#child?.kill9()
  }

  /** Pauses or continues the process. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.signal(name)
  }

  /** Reads, or creates if there is a body. Rejects unless that succeeds. */
  call<Answer>(path: string, body?: object): Promise<Answer> {
    return this.#expect(body ? 'POST' : 'GET', path, body)
  }

  /** Merges `fields` into an object. `null` removes a field. */
  patch<Answer>(path: string, fields: object): Promise<Answer> {
    return this.#expect('PATCH', path, fields)
  }

  async remove(path: string): Promise<void> {
    await this.#expect('DELETE', path)
  }

  async list<Item>(path: string): Promise<readonly Item[]> {
    return (await this.call<{ items: readonly Item[] }>(path)).items
  }

  /** Returns a token for the API server, such as the kubelet mounts into a pod. */
  async tokenOf(namespace: string, account: string): Promise<string> {
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`
    return (await this.call<{ status: { token: string } }>(path, { spec: {} })).status.token
  }

  /** Returns the answer with any status. */
  async send(method: Method, path: string, sent?: Sent): Promise<{ status: number; text: string }> {
    const answer = await this.open(method, path, sent)
    return { status: answer.statusCode ?? 0, text: await textOf(answer) }
  }

  /** Returns the answer as a stream, as a watch needs it. */
  open(method: Method, path: string, sent: Sent = {}): Promise<IncomingMessage> {
    const { body, token = this.adminToken } = sent
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'
    const headers = { authorization: `Bearer ${token}`, 'content-type': type }
    return new Promise((resolve, reject) => {
      request(this.url + path, { method, headers, ca: this.#caText }, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body))
    })
  }

  async #expect<Answer>(method: Method, path: string, body?: object): Promise<Answer> {
    const { status, text } = await this.send(method, path, { body })
    if (status >= 300) throw new Error(`${method} ${path} was answered with ${status}: ${text}`)
    return JSON.parse(text) as Answer
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill9()
  }
}

/** Each has its own signing key. By default, the issuer of its tokens is its URL. */
export async function startApiServer(
  folder: string,
  etcd: string,
  issuer?: string,
): Promise<ApiServer> {
  const { path: program } = await findProgram('kube-apiserver')
  const file = async (name: string, text: string | Buffer) => {
    await writeFile(join(folder, name), text)
    return join(folder, name)
  }
  const authority = await createAuthority()
  const { cert, key } = await authority.server()
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 })
  const signing = await file('signing.pem', privateKey.export({ type: 'pkcs1', format: 'pem' }))
  const [port, admin, ca] = [await freePort(), randomUUID(), await file('ca.pem', authority.ca)]
  const url = `https://127.0.0.1:${port}`
  const settings = {
    // By default, it listens on all interfaces, and announces the address of the default route.
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'external-hostname': '127.0.0.1',
    // The reconciler refuses a loopback address.
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'etcd-servers': etcd,
    'cert-dir': folder,
    'tls-cert-file': await file('cert.pem', cert),
    'tls-private-key-file': await file('key.pem', key),
    'token-auth-file': await file('users.csv', `${admin},admin,admin,system:masters\n`),
    'authorization-mode': 'RBAC',
    'service-cluster-ip-range': '10.96.0.0/16,fd00:10:96::/112',
    'service-account-issuer': issuer ?? url,
    'service-account-key-file': signing,
    'service-account-signing-key-file': signing,
  }
  const args = Object.entries(settings).map(([name, value]) => `--${name}=${value}`)
  const kubeconfig = await file('kubeconfig.json', JSON.stringify(kubeconfigOf(url, ca, admin)))
  const access = { url, ca, kubeconfig, caText: authority.ca, adminToken: admin }
  const server = new ApiServer(access, { program, args })
  await server.start()
  return server
}

function kubeconfigOf(server: string, ca: string, token: string): object {
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster: { server, 'certificate-authority': ca } }],
    users: [{ name: 'admin', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
    'current-context': 'test',
  }
}
