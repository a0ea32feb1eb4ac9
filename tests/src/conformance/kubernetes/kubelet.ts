/**
 * Plays the scheduler and the kubelets of two nodes. No container runs: pods only get a status, with
 * addresses for documentation, which nothing may call.
 *
 * @module
 */

import type { ApiServer } from '../../../../bench/src/tools/kube-apiserver.ts'

export const NODES = [
  { name: 'node-a', zone: 'zone-a', address: '203.0.113.1' },
  { name: 'node-b', zone: 'zone-b', address: '203.0.113.2' },
] as const

export interface Pod {
  readonly metadata: {
    readonly name: string
    readonly namespace: string
    readonly deletionTimestamp?: string
  }
  readonly spec: { readonly nodeName?: string }
  readonly status: {
    readonly podIP?: string
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
  }
}

export interface NewPod {
  readonly name: string
  /** The value of the label `app`. */
  readonly app: string
  /** The numbers of the container's ports, by name. */
  readonly ports?: Readonly<Record<string, number>>
  /** Default: true. */
  readonly isReady?: boolean
  /** Default: the nodes take turns. */
  readonly node?: string
}

export class Kubelet {
  readonly #api: ApiServer
  #started = 0

  private constructor(api: ApiServer) {
    this.#api = api
  }

  /** Creates the `NODES`. */
  static async join(api: ApiServer): Promise<Kubelet> {
    for (const { name, zone, address } of NODES) {
      await api.call('/api/v1/nodes', {
        metadata: { name, labels: { 'topology.kubernetes.io/zone': zone } },
        status: {
          addresses: [
            { type: 'InternalIP', address },
            { type: 'Hostname', address: name },
          ],
          conditions: [{ type: 'Ready', status: 'True' }],
        },
      })
    }
    return new Kubelet(api)
  }

  /** Creates a pod, and starts it. */
  async add(
    namespace: string,
    { name, app, ports = {}, isReady = true, node }: NewPod,
  ): Promise<Pod> {
    const named = Object.entries(ports).map(([port, containerPort]) => ({
      name: port,
      containerPort,
    }))
    const pod = await this.#api.call<Pod>(`/api/v1/namespaces/${namespace}/pods`, {
      metadata: { name, labels: { app } },
      spec: { nodeName: node, containers: [{ name: 'app', image: 'app', ports: named }] },
    })
    return this.start(pod, isReady)
  }

  /** Gives a pod a node, an address of each family, and its readiness. */
  async start(pod: Pod, isReady = true): Promise<Pod> {
    const number = (this.#started++ % 254) + 1
    if (pod.spec.nodeName === undefined) {
      const target = { kind: 'Node', name: NODES[(number - 1) % NODES.length]?.name }
      await this.#api.call(`${pathOf(pod)}/binding`, {
        metadata: { name: pod.metadata.name },
        target,
      })
    }
    const podIP = `198.51.100.${number}`
    const podIPs = [{ ip: podIP }, { ip: `2001:db8::${number}` }]
    const status = { phase: 'Running', podIP, podIPs, conditions: conditionsOf(isReady) }
    return this.#api.patch(`${pathOf(pod)}/status`, { status })
  }

  setReady(pod: Pod, isReady: boolean): Promise<Pod> {
    return this.#api.patch(`${pathOf(pod)}/status`, {
      status: { conditions: conditionsOf(isReady) },
    })
  }

  /** Deletes a pod as a user does. It is terminating until `finish`. */
  terminate(pod: Pod): Promise<void> {
    return this.#api.remove(pathOf(pod))
  }

  /** Reports that the containers of a pod have ended, which removes it. */
  finish(pod: Pod): Promise<void> {
    return this.#api.remove(`${pathOf(pod)}?gracePeriodSeconds=0`)
  }

  pods(namespace: string): Promise<readonly Pod[]> {
    return this.#api.list(`/api/v1/namespaces/${namespace}/pods`)
  }

  /**
   * Takes each pod of a namespace one step further: a new one starts, an unready one becomes ready,
   * and a terminating one ends. Returns the pods as they were before. A rollout needs several calls.
   */
  async step(namespace: string): Promise<readonly Pod[]> {
    const pods = await this.pods(namespace)
    for (const pod of pods) {
      if (pod.metadata.deletionTimestamp !== undefined) await this.finish(pod)
      else if (pod.status.podIP === undefined) await this.start(pod, false)
      else if (!isServing(pod)) await this.setReady(pod, true)
    }
    return pods
  }
}

/** Whether a pod is ready and not terminating. */
export function isServing({ metadata, status: { conditions = [] } }: Pod): boolean {
  const isReady = conditions.some(({ type, status }) => type === 'Ready' && status === 'True')
  return isReady && metadata.deletionTimestamp === undefined
}

function pathOf({ metadata }: Pod): string {
  return `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`
}

function conditionsOf(isReady: boolean): readonly object[] {
  return [{ type: 'Ready', status: isReady ? 'True' : 'False' }]
}
