/**
 * Plays the kubelet for the StatefulSet of the chart: each pod that the real controller creates
 * becomes a real node, and is ready when its own probe passes.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { podNode, type Container, type KubernetesObject } from '../../support/deployments.ts'
import type { ControlPlane } from '../kubernetes/control-plane.ts'
import { isServing, type Pod } from '../kubernetes/kubelet.ts'
import { stop } from './network.ts'
import { SLOWLY, type RunningNode, type Site } from './site.ts'

const SET = '/apis/apps/v1/namespaces/rollcall/statefulsets/rollcall'
/** Like the kubelet, it does not verify the certificate. */
const PROBE =
  'https.get(process.argv[1], { rejectUnauthorized: false }, (r) => process.exit(r.statusCode === 200 ? 0 : 1))'

type NodePod = Pod & { readonly spec: { readonly containers: readonly [Container] } }
type StatefulSet = KubernetesObject & {
  readonly metadata: { readonly generation: number }
  readonly status: Readonly<Record<string, unknown>>
}

export class PodRunner {
  readonly #plane: ControlPlane
  readonly #site: Site

  constructor(plane: ControlPlane, site: Site) {
    this.#plane = plane
    this.#site = site
  }

  /** Runs the pods until the rollout is complete. Calls `whileDown` after each node has stopped. */
  async rollOut(whileDown: (name: string) => Promise<void>): Promise<void> {
    const { api } = this.#plane
    const step = async () => {
      const set = await api.call<StatefulSet>(SET)
      if (isComplete(set)) return true
      for (const pod of await api.list<NodePod>('/api/v1/namespaces/rollcall/pods')) {
        if (pod.metadata.deletionTimestamp !== undefined) await this.#end(pod, whileDown)
        else if (pod.status.podIP === undefined) await this.#start(pod, set)
        else if (!isServing(pod)) await this.#probe(pod)
      }
      return undefined
    }
    const options = { ...SLOWLY, withinMs: 900_000 }
    // `until` would repeat a step that throws.
    const end = await until(
      'the rollout is complete',
      () => step().catch((error: Error) => error),
      options,
    )
    if (end !== true) throw end
  }

  async #start(pod: NodePod, set: StatefulSet): Promise<void> {
    await this.#site.launch(podNode(set, pod.metadata.name, pod.spec.containers[0]))
    await this.#site.publish()
    await this.#plane.kubelet.start(pod, false)
  }

  async #probe(pod: NodePod): Promise<void> {
    const { machine, child } = this.#running(pod)
    if (child.hasEnded) throw new Error(`${pod.metadata.name} has ended:\n${child.output}`)
    const url = `https://${machine.address}:7070${pod.spec.containers[0].readinessProbe?.httpGet.path}`
    const probe = machine.launch({ command: ['node', '--eval', PROBE, url], mounts: {} })
    if ((await probe.ended).code === 0) await this.#plane.kubelet.setReady(pod, true)
  }

  async #end(pod: NodePod, whileDown: (name: string) => Promise<void>): Promise<void> {
    const { child, machine } = this.#running(pod)
    await stop(child, 'SIGTERM')
    await machine.unplug()
    this.#site.running.delete(pod.metadata.name)
    await this.#site.publish()
    await whileDown(pod.metadata.name)
    await this.#plane.kubelet.finish(pod)
  }

  #running({ metadata }: Pod): RunningNode {
    const running = this.#site.running.get(metadata.name)
    if (!running) throw new Error(`${metadata.name} does not run.`)
    return running
  }
}

function isComplete({ metadata, spec, status }: StatefulSet): boolean {
  const counts = [status['replicas'], status['readyReplicas'], status['updatedReplicas']]
  return (
    status['observedGeneration'] === metadata.generation &&
    counts.every((count) => count === spec.replicas)
  )
}
