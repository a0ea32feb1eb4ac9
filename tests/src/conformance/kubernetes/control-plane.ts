/**
 * The control plane of Kubernetes on loopback: etcd, the API server and some controllers.
 *
 * @module
 */

import { join } from 'node:path'
import { Child, temporaryFolder, until } from '@rollcall/runtime/testing'
import { EtcdMembers } from '@rollcall/server/testing'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { Leftovers } from '../../../../bench/src/tools/leftovers.ts'
import { startApiServer, type ApiServer } from '../../../../bench/src/tools/kube-apiserver.ts'
import { Kubelet } from './kubelet.ts'

/** It may have to download the programs. */
export const START_WITHIN_MS = 600_000

/** None of them calls a node or a pod, or marks a silent node as lost. */
const CONTROLLERS = [
  'deployment-controller',
  'endpointslice-controller',
  'garbage-collector-controller',
  'namespace-controller',
  'persistentvolumeclaim-protection-controller',
  'replicaset-controller',
  'serviceaccount-controller',
  'statefulset-controller',
]

export interface ControlPlane extends AsyncDisposable {
  readonly api: ApiServer
  readonly kubelet: Kubelet
  /** A temporary folder, which ends with the control plane. */
  readonly folder: string
  /** Creates a namespace, and waits until it admits pods. */
  addNamespace(name: string, metadata?: object): Promise<void>
}

export async function startControlPlane(): Promise<ControlPlane> {
  await using started = new Leftovers()
  const folder = started.use(await temporaryFolder()).path
  const etcd = started.use(await EtcdMembers.start({ members: 1 }))
  const api = started.use(await startApiServer(folder, etcd.endpoints.join()))
  const settings = {
    kubeconfig: api.kubeconfig,
    controllers: CONTROLLERS.join(),
    // By default, it listens on all interfaces.
    'secure-port': 0,
    'leader-elect': false,
    'kube-api-qps': 200,
    'flex-volume-plugin-dir': join(folder, 'volume-plugins'),
  }
  const { path: program } = await findProgram('kube-controller-manager')
  const args = Object.entries(settings).map(([name, value]) => `--${name}=${value}`)
  const controllers = started.use(new Child({ program, args }))
  const untilAdmitsPods = async (namespace: string) => {
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/default`
    await until(
      `${namespace} has its service account`,
      () => controllers.hasEnded || api.call(path),
    )
    if (controllers.hasEnded) throw new Error(`The controllers have ended:\n${controllers.output}`)
  }
  await untilAdmitsPods('default')
  const kubelet = await Kubelet.join(api)
  const leftovers = started.move()
  return {
    api,
    kubelet,
    folder,
    addNamespace: async (name, metadata) => {
      await api.call('/api/v1/namespaces', { metadata: { name, ...metadata } })
      await untilAdmitsPods(name)
    },
    [Symbol.asyncDispose]: () => leftovers[Symbol.asyncDispose](),
  }
}
