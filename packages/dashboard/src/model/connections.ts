/**
 * Derives from the observations of the nodes who reaches whom, and whether a removal needs a warning.
 *
 * @module
 */

import type { ClusterDiagnosis, LinkState, NodeObservations } from '@rollcall/protocol'

export interface ConnectionCell {
  /** Undefined if no attempt is known. */
  readonly isReached: boolean | undefined
  readonly text: string
  readonly detail?: string
}

export interface ConnectionRow {
  readonly node: string
  /** One for each row, in the same order. Undefined for the node itself. */
  readonly cells: readonly (ConnectionCell | undefined)[]
}

type Report = Pick<NodeObservations, 'node' | 'peers'>

export function connectionRows(reports: readonly Report[]): ConnectionRow[] {
  const ids = reports.flatMap(({ node, peers }) => [node, ...peers.map(({ id }) => id)])
  const nodes = [...new Set(ids)].sort()
  return nodes.map((node) => {
    const report = reports.find((one) => one.node === node)
    return { node, cells: nodes.map((to) => (to === node ? undefined : cellOf(report, to))) }
  })
}

/**
 * Returns the warning to show before a node is removed. A node that looks lost to the node that
 * serves the dashboard may still be running behind a closed port.
 */
export function removalWarning(
  id: string,
  diagnosis: Pick<ClusterDiagnosis, 'running'> | undefined,
): string {
  if (!diagnosis) return `The nodes have not been examined, so ${id} may be running.`
  if (!diagnosis.running.includes(id))
    return `No node reaches ${id}, but a node that runs behind closed ports looks the same. Check its machine first.`
  return `${id} is running. Correct the risks on this page instead: the removal takes a working node from the cluster.`
}

function cellOf(report: Report | undefined, to: string): ConnectionCell {
  if (!report) return { isReached: undefined, text: 'no report' }
  const peer = report.peers.find(({ id }) => id === to)
  const links = [peer?.http, peer?.raft].flatMap((link) => link ?? [])
  if (links.length === 0) return { isReached: undefined, text: 'not tried' }
  const failed = links.filter(({ outcome }) => outcome !== 'reached')
  const [first] = failed
  if (!first) return { isReached: true, text: 'reached', detail: portsOf(links) }
  return { isReached: false, text: first.outcome.replace('_', ' '), detail: portsOf(failed) }
}

function portsOf(links: readonly LinkState[]): string {
  const ports = links.map(({ address }) => address.replace(/^.*:/, ''))
  return `${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')}`
}
