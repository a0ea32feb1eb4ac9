/**
 * A cluster of three nodes, each with its own member of etcd.
 *
 * @module
 */

import { MemberNodes } from './member-nodes.ts'

export async function startThree(): Promise<MemberNodes> {
  const nodes = new MemberNodes()
  await nodes.start('n1')
  await Promise.all(['n2', 'n3'].map((id) => nodes.start(id)))
  await nodes.untilVoters('n1', 3)
  return nodes
}
