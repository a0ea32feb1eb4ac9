/**
 * A stand-in for the API server of Kubernetes. It begins with recorded answers, and makes writes
 * conditional as the real one does.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import {
  recorded,
  recordedItems,
  type KubeNode,
  type KubeObject,
  type Service,
  type Slice,
} from '@rollcall/mirror/testing'
import type { Seen, StandIn } from '@rollcall/runtime/testing'
import { standIn, type Answer } from '../stand-in.ts'

interface Kinds {
  services: Service
  endpointslices: Slice
  namespaces: KubeObject
  nodes: KubeNode
}
type Kind = keyof Kinds

const PATH = /\/v1(?:\/namespaces\/([^/]+)(?=\/))?\/(\w+)(?:\/([^/]+))?$/
const PAGE_SIZE = 4

export function recordedStatus(name: string): Answer {
  const body = JSON.parse(recorded(`status-${name}.json`)) as { code: number }
  return { status: body.code, body }
}

export class ApiServer implements AsyncDisposable {
  /** Answers in place of the server, unless it returns undefined. */
  interfere: (seen: Seen) => Answer | undefined = () => undefined
  http!: StandIn
  readonly objects: { [K in Kind]: Kinds[K][] } = {
    services: recordedItems('services', 'rollout-services'),
    endpointslices: recordedItems('slices', 'rollout-slices-before'),
    namespaces: recordedItems('namespaces'),
    nodes: recordedItems('nodes'),
  }
  readonly #events: { version: number; kind: Kind; type: string; object: KubeObject }[] = []
  readonly #watches = new Map<ServerResponse, () => void>()
  #version = 1_000

  static async open(): Promise<ApiServer> {
    const api = new ApiServer()
    api.http = await standIn((seen) => api.interfere(seen) ?? api.#answer(seen))
    return api
  }

  /** The requests that are no reads. */
  get writes(): string[] {
    const writes = this.http.seen.filter(({ method }) => method !== 'GET')
    return writes.map(
      ({ method, path }) => `${method} ${path.replace(/^.*\/v1\/namespaces\//, '')}`,
    )
  }

  find<K extends Kind>(kind: K, fullName: string): Kinds[K] | undefined {
    return this.objects[kind].find((one) => nameOf(one) === fullName)
  }

  put<K extends Kind>(kind: K, given: Kinds[K]): Kinds[K] {
    const resourceVersion = String((this.#version += 1))
    const metadata = { uid: `uid-${resourceVersion}`, ...given.metadata, resourceVersion }
    const object = { ...given, metadata }
    const list = this.objects[kind]
    const at = list.findIndex((one) => nameOf(one) === nameOf(object))
    list[at === -1 ? list.length : at] = object
    this.#tell(kind, at === -1 ? 'ADDED' : 'MODIFIED', object)
    return object
  }

  annotate(fullName: string, more: Readonly<Record<string, string>>): void {
    const service = this.find('services', fullName) as Service
    const annotations = { ...service.metadata.annotations, ...more }
    this.put('services', { ...service, metadata: { ...service.metadata, annotations } })
  }

  remove(kind: Kind, fullName: string): void {
    const list: KubeObject[] = this.objects[kind]
    const at = list.findIndex((one) => nameOf(one) === fullName)
    const [object] = list.splice(at, 1) as [KubeObject]
    const metadata = { ...object.metadata, resourceVersion: String((this.#version += 1)) }
    this.#tell(kind, 'DELETED', { ...object, metadata })
  }

  /** Ends all watches with 410. */
  expire(): void {
    for (const response of this.#watches.keys()) response.end(recorded('watch-410.jsonl'))
    this.#watches.clear()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.http[Symbol.asyncDispose]()
  }

  #tell(kind: Kind, type: string, object: KubeObject): void {
    this.#events.push({ version: this.#version, kind, type, object })
    for (const send of this.#watches.values()) send()
  }

  #answer({ method, path, query, body }: Seen): Answer {
    const [, namespace, word, name] = PATH.exec(path) ?? []
    const kind = word as Kind
    const isInside = ({ metadata }: KubeObject) => !namespace || metadata.namespace === namespace
    if (query['watch']) return this.#watch(kind, isInside, Number(query['resourceVersion']))
    if (method === 'GET' && !name) return this.#page(this.objects[kind].filter(isInside), query)
    const sent = body as Service & { preconditions?: KubeObject['metadata'] }
    const fullName = `${namespace ?? ''}/${name ?? sent.metadata.name}`
    const old = this.find(kind, fullName)
    if (method === 'POST' ? old : !old) return old ? recordedStatus('409-exists') : { status: 404 }
    if (method === 'GET') return { status: 200, body: { kind: 'Namespace', ...old } }
    const { resourceVersion } = sent.preconditions ?? sent.metadata
    if (resourceVersion !== old?.metadata.resourceVersion) return recordedStatus('409-stale')
    if (method !== 'DELETE') {
      const metadata = { ...sent.metadata, namespace: namespace ?? '' }
      return { status: 200, body: this.put(kind, { ...sent, metadata }) }
    }
    this.remove(kind, fullName)
    return { status: 200, body: {} }
  }

  #page(all: readonly KubeObject[], query: Seen['query']): Answer {
    const pairs = query['labelSelector']?.split(',').map((pair) => pair.split('=')) ?? []
    const name = query['fieldSelector']?.replace('metadata.name=', '')
    const items = all
      .filter(({ metadata }) => pairs.every(([key = '', text]) => metadata.labels?.[key] === text))
      .filter(({ metadata }) => (name ?? metadata.name) === metadata.name)
    const from = Number(query['continue'] ?? '')
    const to = query['limit'] ? from + PAGE_SIZE : Infinity
    const next = to < items.length ? { continue: String(to) } : {}
    const metadata = { resourceVersion: String(this.#version), ...next }
    return { status: 200, body: { metadata, items: items.slice(from, to) } }
  }

  #watch(kind: Kind, isInside: (object: KubeObject) => boolean, from: number): Answer {
    let sent = from
    return (response) => {
      response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders()
      const send = (): void => {
        for (const { version, type, object, ...event } of this.#events) {
          if (version <= sent || event.kind !== kind || !isInside(object)) continue
          response.write(`${JSON.stringify({ type, object })}\n`)
        }
        sent = this.#version
      }
      this.#watches.set(response, send)
      response.on('close', () => this.#watches.delete(response))
      send()
    }
  }
}

function nameOf({ metadata }: KubeObject): string {
  return `${metadata.namespace ?? ''}/${metadata.name}`
}
