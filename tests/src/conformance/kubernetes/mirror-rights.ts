/**
 * Gives the mirror the rights that the chart grants, and no others.
 *
 * @module
 */

import type { ApiServer } from '../../../../bench/src/tools/kube-apiserver.ts'
import { deploymentPod, objectIn, type KubernetesObject } from '../../support/deployments.ts'
import { renderChart } from '../deploy/chart.ts'

const ACCOUNT = 'rollcall-mirror'

/** The values of the chart below `mirror`. */
export interface MirrorValues {
  readonly namespaces: readonly string[]
  readonly into: string
  readonly nodePorts: boolean
}

export interface Grant {
  readonly token: string
  /** The arguments of the chart's container, which exports `billing`. */
  readonly args: readonly string[]
  /** Deletes the roles and their bindings. The token stays valid. */
  readonly revoke: () => Promise<void>
}

/** Creates only the account and the roles of a release in `namespace`. */
export async function grantRights(
  api: ApiServer,
  namespace: string,
  values: MirrorValues,
): Promise<Grant> {
  const mirror = { enabled: true, name: 'prod', export: ['billing'], ...values }
  const objects = await renderChart({ namespace, values: { mirror } })
  const accounts = `/api/v1/namespaces/${namespace}/serviceaccounts`
  // An earlier grant may have created it.
  await api.send('POST', accounts, { body: objectIn(objects, 'ServiceAccount', ACCOUNT) })
  const rights = objects.filter(({ apiVersion }) => apiVersion.startsWith('rbac.'))
  for (const object of rights) await api.call(collectionOf(object), object)
  return {
    token: await api.tokenOf(namespace, ACCOUNT),
    args: deploymentPod(objects, ACCOUNT).args,
    revoke: async () => {
      for (const one of rights) await api.remove(`${collectionOf(one)}/${one.metadata.name}`)
    },
  }
}

function collectionOf({ apiVersion, kind, metadata: { namespace } }: KubernetesObject): string {
  const scope = namespace === undefined ? '' : `/namespaces/${namespace}`
  return `/apis/${apiVersion}${scope}/${kind.toLowerCase()}s`
}
