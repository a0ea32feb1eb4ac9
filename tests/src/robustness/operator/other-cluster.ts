/**
 * A second cluster with the same secret, whose addresses or folders an operator uses by mistake.
 *
 * @module
 */

import { freeAddress, OperatedNode } from './operated-node.ts'
import type { Scene } from './scene.ts'
import { flawOf } from './whole.ts'

export const AGES = ['older', 'younger'] as const

/** More than the age of a cluster of the operator, and less than nodes tolerate between clocks. */
const OLDER_BY_MS = 14 * 60_000
/** A cluster takes the time of its founding from the clock of its first node. */
const EARLIER_CLOCK = `--import=data:text/javascript,Date.now=(now=>()=>now()-${OLDER_BY_MS})(Date.now)`

export interface OtherCluster extends AsyncDisposable {
  readonly nodes: readonly OperatedNode[]
  /** Its addresses, as `--join` takes them. */
  readonly list: string
  /** Throws unless it still has only its own nodes, and accepts writes. */
  assertWhole(): Promise<void>
}

/** Starts a member for each id. Disposing kills the nodes and removes their data. */
export async function startOtherCluster(
  { cluster, note }: Scene,
  age: (typeof AGES)[number],
  ids: readonly string[],
): Promise<OtherCluster> {
  const { secrets, etcd } = cluster.withoutMember.line
  const env = age === 'older' ? { NODE_OPTIONS: EARLIER_CLOCK } : {}
  const nodes: OperatedNode[] = []
  const dispose = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node[Symbol.asyncDispose]()))
  }
  const assertWhole = (): Promise<void> => cluster.until(() => flawOf(nodes, 0))
  try {
    for (const id of ids) {
      nodes.push(
        await OperatedNode.lay({ id, raft: await freeAddress(), others: [], secrets, etcd }),
      )
    }
    const list = nodes.map(({ line }) => line.http).join(',')
    note(`start another cluster, which is ${age}, with ${ids.join(' and ')}`)
    for (const node of nodes) {
      node.set({ others: ['--join', list] })
      node.start(env)
    }
    await assertWhole()
    return { nodes, list, assertWhole, [Symbol.asyncDispose]: dispose }
  } catch (error) {
    await dispose()
    throw error
  }
}
