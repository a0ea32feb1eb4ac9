/**
 * The fields of Kubernetes' objects that the mirror uses. The server writes null for an empty list.
 *
 * @module
 */

/** The label that holds the mirror's name, on an exported Service and its slices. */
export const OWNER_LABEL = 'rollcall/owner'
export const SERVICE_LABEL = 'kubernetes.io/service-name'

export type Texts = Readonly<Record<string, string>>

export interface KubeObject {
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly uid?: string
    readonly resourceVersion?: string
    readonly creationTimestamp?: string
    readonly labels?: Texts
    readonly annotations?: Texts
    readonly ownerReferences?: readonly object[]
  }
}

export interface Port {
  readonly name?: string
  readonly port?: number
  readonly nodePort?: number
  readonly protocol?: string
  readonly appProtocol?: string
}

export interface Service extends KubeObject {
  readonly spec: { readonly type?: string; readonly ports?: readonly Port[] }
  readonly status?: {
    readonly loadBalancer?: { readonly ingress?: readonly { ip?: string; hostname?: string }[] }
  }
}

export interface SliceEndpoint {
  readonly addresses: readonly [string, ...string[]]
  readonly conditions?: Readonly<Partial<Record<'ready' | 'serving' | 'terminating', boolean>>>
  readonly targetRef?: Readonly<Partial<Record<'kind' | 'name' | 'uid' | 'fieldPath', string>>>
  readonly nodeName?: string
  readonly zone?: string
}

export interface Slice extends KubeObject {
  readonly addressType: string
  readonly endpoints?: readonly SliceEndpoint[] | null
  readonly ports?: readonly Port[] | null
}

export interface KubeNode extends KubeObject {
  readonly status?: { readonly addresses?: readonly { type: string; address: string }[] }
}

/**
 * Returns the API path of a list in one namespace, or in all namespaces if `namespace` is omitted.
 */
export function pathOf(kind: 'services' | 'endpointslices', namespace?: string): string {
  const api = kind === 'services' ? '/api/v1' : '/apis/discovery.k8s.io/v1'
  return namespace ? `${api}/namespaces/${namespace}/${kind}` : `${api}/${kind}`
}

/** Returns `NAMESPACE/NAME`. */
export function fullNameOf({ metadata: { namespace = '', name } }: KubeObject): string {
  return `${namespace}/${name}`
}
