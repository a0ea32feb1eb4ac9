/**
 * A cluster of three of our nodes, all on the measured core.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { MEASURED_CORE } from '../suite/scenario.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'

const NAMES = ['a', 'b', 'c'] as const
const CONNECTED_WITHIN_MS = 60_000
const ASK_EVERY_MS = 100
const never = new AbortController().signal

/** Disposing of the cluster stops the nodes. */
export interface Trio extends AsyncDisposable {
  readonly nodes: readonly [a: OurNode, b: OurNode, c: OurNode]
}

/** Starts the nodes, and waits until all are connected. */
export async function startTrio(): Promise<Trio> {
  await using started = new Leftovers()
  const addresses = [await freePort(), await freePort(), await freePort()].map(
    (port) => `127.0.0.1:${port}`,
  )
  const starts = NAMES.map(async (id, at) => {
    const args = ['--peers', addresses.filter((_, other) => other !== at).join(',')]
    const options = { core: MEASURED_CORE, id, http: addresses[at] ?? '', args }
    return started.use(await startOurNode(options))
  })
  const nodes = (await Promise.all(starts)) as unknown as Trio['nodes']
  await untilConnected(nodes)
  const leftovers = started.move()
  return { nodes, [Symbol.asyncDispose]: () => leftovers[Symbol.asyncDispose]() }
}

async function untilConnected(nodes: readonly OurNode[]): Promise<void> {
  const deadlineMs = systemClock.monotonicMs() + CONNECTED_WITHIN_MS
  for (const node of nodes) {
    while ((await node.sample('rollcall_members_alive')) < nodes.length) {
      if (systemClock.monotonicMs() > deadlineMs) {
        throw new Error(`The nodes did not connect:\n${node.child.output}`)
      }
      await systemClock.sleep(ASK_EVERY_MS, never)
    }
  }
}
