/**
 * A node that has started from a snapshot, for the tests of its journal.
 *
 * @module
 */

import { setUp, type NodeSetUp } from './set-up.ts'

export const web = { env: 'default', service: 'web' }
const JOURNAL = /^instances-journal-\d+\.ndjson$/

/** A node with instances `a`, `b` and `c` in its snapshot, which has just started again. */
export async function setUpStarted(options: NodeSetUp = {}) {
  const disk = setUp()
  const first = disk.node()
  for (const id of ['a', 'b', 'c']) first.register(id)
  await first.stop()
  const node = disk.node(options)
  await node.load()
  const journals = () => disk.names().filter((name) => JOURNAL.test(name))
  return { ...disk, newNode: disk.node, node, journals }
}

/** What clients see of each instance. */
export function shownBy(node: ReturnType<ReturnType<typeof setUp>['node']>) {
  const shown = [...node.plane.snapshot(web).instances].map(({ id, record }) => [
    id,
    record.content.version,
    record.override?.value ?? null,
  ])
  return shown.sort()
}
