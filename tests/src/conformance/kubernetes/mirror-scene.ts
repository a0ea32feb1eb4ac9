/**
 * What one test of the mirror works with: two namespaces of its own, a node, and an account with the
 * rights that the chart grants.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  API_BASE,
  HEADERS,
  type Instance,
  type RegisterBody,
  type ServiceView,
} from '@rollcall/protocol'
import { until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, onTestFailed } from 'vitest'
import { Leftovers } from '../../../../bench/src/tools/leftovers.ts'
import { call, callJson, instanceUrl, registration, serviceUrl } from '../../support/http.ts'
import { runCli, startCli, type CliResult } from '../../support/run-cli.ts'
import { startServer, type Server } from '../../support/spawn-server.ts'
import type { ApiServer } from '../../../../bench/src/tools/kube-apiserver.ts'
import { startControlPlane, START_WITHIN_MS, type ControlPlane } from './control-plane.ts'
import type { Kubelet, Pod } from './kubelet.ts'
import { grantRights, type Grant } from './mirror-rights.ts'

export const MIRRORED = { 'rollcall/mirror': 'true' }

export interface KubernetesObject {
  readonly metadata: {
    readonly name: string
    readonly uid: string
    readonly resourceVersion: string
    readonly labels?: Readonly<Record<string, string>>
    readonly ownerReferences?: readonly { readonly uid: string }[]
  }
}

export interface Service extends KubernetesObject {
  readonly spec: {
    readonly clusterIP: string
    readonly selector?: object
    readonly ports?: readonly { readonly name?: string; readonly port: number }[]
  }
}

export interface Slice extends KubernetesObject {
  readonly ports: readonly { readonly name: string; readonly port: number }[] | null
  readonly endpoints:
    | readonly {
        readonly addresses: readonly string[]
        readonly conditions: { readonly ready?: boolean }
      }[]
    | null
}

export interface SceneOptions {
  /** Of the namespace with the pods. */
  readonly annotations?: object
  /** The mirror reads the whole cluster, and so also what earlier tests of the file have left. */
  readonly readsAll?: boolean
  readonly nodePorts?: boolean
  /** Further options of `rollcall server`. */
  readonly nodeArgs?: readonly string[]
}

interface ServiceOptions {
  /** Default: `MIRRORED`. */
  readonly annotations?: object
  /** By default, it selects the pods of the app with its name, and sends the port 80 to 8080. */
  readonly spec?: object
  readonly namespace?: string
}

/** Starts a control plane for the tests of a file. Returns the function that sets up one test. */
export function scenesOfFile(): (name: string, options?: SceneOptions) => Promise<Scene> {
  let plane: ControlPlane
  beforeAll(async () => {
    plane = await startControlPlane()
  }, START_WITHIN_MS)
  afterAll(() => plane?.[Symbol.asyncDispose]())
  return async (name, options = {}) => {
    await plane.addNamespace(name, { annotations: options.annotations })
    await plane.addNamespace(`${name}-machines`)
    const scene = new Scene(plane, name, options)
    await scene.grant()
    // A node without data marks its lists as incomplete for 90 s, and the mirror then removes nothing.
    await scene.startNode()
    await scene.register('seed', 'a', { addresses: [] })
    await scene.node.stop()
    await scene.startNode(scene.node.data)
    await scene.cancel('seed', 'a')
    const { headers } = await call(`${scene.node.url}${API_BASE}/services`)
    expect(headers).not.toHaveProperty(HEADERS.incomplete)
    return scene
  }
}

/** Disposing of it ends the node and the mirrors, and takes the rights away. */
export class Scene implements AsyncDisposable {
  readonly plane: ControlPlane
  readonly api: ApiServer
  readonly kubelet: Kubelet
  /** The namespace with the pods. */
  readonly namespace: string
  /** The namespace for exported services. */
  readonly into: string
  readonly tokenFile: string
  readonly #options: SceneOptions
  readonly #leftovers = new Leftovers()
  #node: Server | undefined
  #grant: Grant | undefined
  #marks = 0

  constructor(plane: ControlPlane, name: string, options: SceneOptions) {
    this.plane = plane
    this.api = plane.api
    this.kubelet = plane.kubelet
    this.namespace = name
    this.into = `${name}-machines`
    this.tokenFile = join(plane.folder, `${name}.token`)
    this.#options = options
  }

  get node(): Server {
    if (!this.#node) throw new Error('The node was never started.')
    return this.#node
  }

  /** A later node has the address of the first, and the `data` if that is given. */
  async startNode(data?: string): Promise<void> {
    const again = { ...(this.#node && { http: this.#node.http }), ...(data && { data }) }
    const args = this.#options.nodeArgs ?? []
    this.#node = this.#leftovers.use(await startServer({ args, ...again }))
  }

  async grant(): Promise<void> {
    const { api, namespace, into } = this
    const { readsAll = false, nodePorts = false } = this.#options
    const namespaces = readsAll ? [] : [namespace, into]
    this.#grant = await grantRights(api, namespace, { namespaces, into, nodePorts })
    await writeFile(this.tokenFile, this.#grant.token)
  }

  async revoke(): Promise<void> {
    await this.#grant?.revoke()
    this.#grant = undefined
  }

  /** The command of the chart's pod, for the cluster `prod`. It exports `billing`. */
  get wordsOfChart(): readonly string[] {
    return this.#grant?.args ?? []
  }

  /** The command for the cluster `prod`, unless the options have a `--name`. */
  wordsOf(options: readonly string[]): string[] {
    const access = ['--other-ca', this.api.ca, '--credentials', this.tokenFile]
    return [
      'mirror',
      'kubernetes',
      this.api.url,
      ...access,
      ...(options.includes('--name') ? [] : ['--name', 'prod']),
      ...(this.#options.readsAll ? [] : ['--namespace', `${this.namespace},${this.into}`]),
      ...options,
    ]
  }

  exporting(patterns: string): string[] {
    return ['--export', patterns, '--into', this.into]
  }

  startMirror(...options: readonly string[]): Child {
    const interval = options.includes('--interval') ? [] : ['--interval', '200ms']
    const words = this.wordsOf([...options, ...interval])
    const mirror = this.#leftovers.use(startCli(words, { ROLLCALL_SERVER: this.node.url }))
    onTestFailed(() => {
      process.stderr.write(`The mirror has printed:\n${mirror.output.slice(-4_000)}\n`)
    })
    return mirror
  }

  runMirror(...options: readonly string[]): Promise<CliResult> {
    return runCli(this.wordsOf(options), { ROLLCALL_SERVER: this.node.url })
  }

  addService(name: string, options: ServiceOptions = {}): Promise<Service> {
    const { annotations = MIRRORED, spec, namespace = this.namespace } = options
    const ports = [{ name: 'http', port: 80, targetPort: 8080 }]
    return this.api.call(servicesIn(namespace), {
      metadata: { name, annotations },
      spec: { selector: { app: name }, ports, ...spec },
    })
  }

  /** Adds a Service with the ready pod `NAME-1`. */
  async addApp(name: string, options: ServiceOptions = {}): Promise<Pod> {
    await this.addService(name, options)
    return this.kubelet.add(options.namespace ?? this.namespace, { name: `${name}-1`, app: name })
  }

  async register(service: string, id: string, body: string | Partial<RegisterBody>): Promise<void> {
    const fields = typeof body === 'string' ? { addresses: [body] } : body
    const url = instanceUrl(this.node.url, service, id)
    await callJson(url, { method: 'PUT', body: registration(fields) })
  }

  async cancel(service: string, id: string): Promise<void> {
    const { status } = await call(instanceUrl(this.node.url, service, id), { method: 'DELETE' })
    expect(status).toBeLessThan(300)
  }

  async instances(service: string, query = ''): Promise<readonly Instance[]> {
    const { status, text } = await call(serviceUrl(this.node.url, service) + query)
    if (status === 404) return []
    if (status !== 200) throw new Error(`The node answers with ${status}: ${text}`)
    const { instances } = JSON.parse(text) as ServiceView
    return instances.toSorted((a, b) => a.id.localeCompare(b.id))
  }

  /** Returns lines such as `orders-1 up`, sorted. The id of a copy is cut to the name of its pod. */
  async listed(service: string, query = ''): Promise<string[]> {
    const instances = await this.instances(service, query)
    return instances.map(({ id, status }) => `${id.replace(/-mirror-\w+$/, '')} ${status}`).sort()
  }

  untilListed(service: string, lines: readonly string[], query = ''): Promise<void> {
    return untilEqual(`Rollcall lists ${service}`, () => this.listed(service, query), lines)
  }

  slicesOf(service: string): Promise<readonly Slice[]> {
    const selector = encodeURIComponent(`kubernetes.io/service-name=${service}`)
    return this.api.list(`${slicesIn(this.into)}?labelSelector=${selector}`)
  }

  /** Returns where kube-proxy would send the traffic of an exported Service, as `IP PORT`, sorted. */
  async exported(service: string): Promise<string[]> {
    const lines = (await this.slicesOf(service)).flatMap(({ endpoints, ports }) =>
      (endpoints ?? [])
        .filter(({ conditions }) => conditions.ready !== false)
        .map(
          ({ addresses }) => `${addresses.join()} ${(ports ?? []).map(({ port }) => port).join()}`,
        ),
    )
    return lines.sort()
  }

  untilExported(service: string, lines: readonly string[]): Promise<void> {
    return untilEqual(`Kubernetes lists ${service}`, () => this.exported(service), lines)
  }

  /** The Services and slices of `into`. A write to any of them changes the result. */
  async objects(): Promise<readonly KubernetesObject[]> {
    const paths = [servicesIn(this.into), slicesIn(this.into)]
    return (await Promise.all(paths.map((path) => this.api.list<KubernetesObject>(path)))).flat()
  }

  /** Waits until a mirror has copied a new Service, and so has seen all that happened before. */
  async untilCaughtUp(): Promise<void> {
    const name = `mark-${++this.#marks}`
    await this.addApp(name)
    await this.untilListed(name, [`${name}-1 up`])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#leftovers[Symbol.asyncDispose]()
    await this.revoke()
  }
}

export function servicesIn(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/services`
}

export function slicesIn(namespace: string): string {
  return `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`
}

export async function untilEqual<T>(what: string, ask: () => Promise<T>, value: T): Promise<void> {
  await until(`${what} as ${JSON.stringify(value)}`, async () => {
    expect(await ask()).toEqual(value)
    return true
  })
}

/** The lines in which the mirrors report a removal. */
export function removalsOf(...mirrors: readonly Child[]): string[] {
  return mirrors.flatMap(({ stdout }) => stdout.filter((line) => line.includes(': remove ')))
}

/** The lines of stderr after the first, which says what is mirrored. */
export function problemsOf(mirror: Child): string[] {
  return mirror.stderr.filter((line) => !line.startsWith('Mirroring '))
}
