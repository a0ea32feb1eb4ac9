/**
 * Services and their slices, as Kubernetes' controller writes them. No pod exists.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import type { ApiServer } from '../tools/kube-apiserver.ts'

export const PODS_EACH = 10
export const SLICES = '/apis/discovery.k8s.io/v1/endpointslices'

const NAMESPACE = 'default'
const SLICES_HERE = `/apis/discovery.k8s.io/v1/namespaces/${NAMESPACE}/endpointslices`
const WRITES_AT_ONCE = 10
const UID = randomUUID().slice(0, -8)

export function serviceName(service: number): string {
  return `service-${service}`
}

export function podName(service: number, pod: number): string {
  return `${serviceName(service)}-7d9c6b5f48-p${pod}`
}

export async function addServices(api: ApiServer, count: number): Promise<void> {
  for (let first = 0; first < count; first += WRITES_AT_ONCE) {
    const length = Math.min(WRITES_AT_ONCE, count - first)
    await Promise.all(Array.from({ length }, (_, at) => addService(api, first + at)))
  }
}

/** Marks the first pod of a Service as terminating, or as ready again. */
export async function setTerminating(
  api: ApiServer,
  service: number,
  isTerminating: boolean,
): Promise<void> {
  const endpoints = endpointsOf(service, isTerminating)
  await api.patch(`${SLICES_HERE}/${serviceName(service)}`, { endpoints })
}

async function addService(api: ApiServer, service: number): Promise<void> {
  const name = serviceName(service)
  await api.call(`/api/v1/namespaces/${NAMESPACE}/services`, {
    metadata: { name, labels: { app: name }, annotations: { 'rollcall/mirror': 'true' } },
    spec: {
      selector: { app: name },
      ipFamilies: ['IPv6'],
      ports: [{ name: 'http', port: 80, targetPort: 8080 }],
    },
  })
  await api.call(SLICES_HERE, {
    metadata: { name, labels: { app: name, 'kubernetes.io/service-name': name } },
    addressType: 'IPv6',
    ports: [{ name: 'http', port: 8080 }],
    endpoints: endpointsOf(service, false),
  })
}

/** The addresses are for documentation, of which IPv4 has too few. */
function endpointsOf(service: number, isFirstTerminating: boolean): object[] {
  return Array.from({ length: PODS_EACH }, (_, pod) => {
    const terminating = isFirstTerminating && pod === 0
    const number = service * PODS_EACH + pod
    const uid = UID + String(number).padStart(8, '0')
    return {
      addresses: [`2001:db8::${service + 1}:${pod + 1}`],
      conditions: { ready: !terminating, serving: true, terminating },
      nodeName: `node-${number % 100}`,
      zone: `zone-${number % 3}`,
      targetRef: { kind: 'Pod', namespace: NAMESPACE, name: podName(service, pod), uid },
    }
  })
}
