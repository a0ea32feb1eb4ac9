/**
 * The disk of a stopped node, for the tests that damage its file.
 *
 * @module
 */

import { setUp } from './set-up.ts'

/** A folder with the file of a stopped node with three instances. */
export async function stopped() {
  const disk = setUp()
  const node = disk.node()
  for (const id of ['a', 'b', 'c']) node.register(id)
  await node.stop()
  return { ...disk, whole: disk.bytes() }
}

export const never = new AbortController().signal
