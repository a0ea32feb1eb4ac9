/**
 * The versions of Node.js and etcd on which a step runs. They do not depend on the Node.js that runs
 * `npm run release`, or on the programs that the machine has installed.
 *
 * @module
 */

import { delimiter, dirname } from 'node:path'
import { etcdAt, etcdPath, type EtcdRelease } from '../programs/etcd.mjs'
import { THIS_MACHINE, versionOutput, type Machine } from '../programs/machine.mjs'
import { nodeOf, type NodeName } from '../programs/node-versions.mjs'

export interface Versions {
  readonly node: NodeName
  /** The etcd under test, followed by the releases to which the step upgrades it. */
  readonly etcd: readonly [EtcdRelease, ...EtcdRelease[]]
}

/** How to start a job on its versions. */
export interface Launch {
  /** The path of Node.js. */
  readonly program: string
  /** Makes the children of the job use the same `node`, `npm` and etcd. */
  readonly env: NodeJS.ProcessEnv
}

/** The pair that the manual recommends. */
export const MAIN_VERSIONS: Versions = { node: 'node-26', etcd: ['3.6'] }

export function launchOn({ node, etcd }: Versions, machine: Machine = THIS_MACHINE): Launch {
  const program = nodeOf(node, machine)
  const PATH = [dirname(program), machine.env['PATH']].join(delimiter)
  return { program, env: { ...machine.env, PATH, ROLLCALL_ETCD_BIN: etcdPath(etcd[0], machine) } }
}

/**
 * Asks the programs for their exact versions, and returns a text such as `Node 26.10.0, etcd 3.6.18`.
 * Returns undefined if one of the programs is missing.
 */
export function exactVersions(
  { node, etcd }: Versions,
  machine: Machine = THIS_MACHINE,
): string | undefined {
  const ofNode = versionOutput(nodeOf(node, machine))?.trim().replace(/^v/, '')
  const ofEtcd = etcd.map((release) => etcdAt(etcdPath(release, machine))?.version)
  if (ofNode === undefined || ofEtcd.includes(undefined)) return undefined
  return `Node ${ofNode}, etcd ${ofEtcd.join(' > ')}`
}
