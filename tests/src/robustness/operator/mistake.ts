/**
 * The course of a mistake on one node: the operator makes it, learns its cause from the node's last
 * words or from `doctor`, and corrects it. The other members must not notice anything.
 *
 * @module
 */

import { API_BASE, type Diagnosis } from '@rollcall/protocol'
import { callJson } from '../../support/http.ts'
import type { Line, OperatedNode } from './operated-node.ts'
import type { Scene } from './scene.ts'
import { SteadyWriter } from './steady-writer.ts'

/** Advice that would cost a member or its data, although all nodes run. */
const HARMFUL = /members recover|members remove [^"]|is stopped|or replace it/

export interface Mistake {
  readonly node: OperatedNode
  readonly wrong: Partial<Line>
  /** Waits until the operator knows the cause. */
  readonly notice: () => Promise<void>
}

/** Restarts a node with a mistake while the others run, and then with its correct line. */
export async function commit(scene: Scene, mistake: Mistake): Promise<void> {
  const { cluster, note } = scene
  const { node, wrong, notice } = mistake
  const { line } = node
  await using writer = new SteadyWriter(
    cluster.voters.filter((other) => other !== node),
    cluster.boundMs,
  )
  await cluster.stop(node)
  cluster.hide(node)
  note(`${line.id} gets ${JSON.stringify(wrong)}`)
  node.set(wrong)
  cluster.start(node)
  await notice()
  await cluster.until(writer.progress())
  await correct(scene, node, line)
  await writer.judge(cluster.nodes)
}

/**
 * Restarts all nodes, and the node with the mistake first, so that it cannot notice the mistake
 * itself. The others must start nevertheless.
 */
export async function commitFirst(scene: Scene, mistake: Mistake): Promise<void> {
  const { cluster, note } = scene
  const { node, wrong, notice } = mistake
  const { line } = node
  const others = cluster.nodes.filter((other) => other !== node)
  for (const other of [node, ...others]) await cluster.stop(other)
  cluster.hide(node)
  note(`${line.id} gets ${JSON.stringify(wrong)}`)
  node.set(wrong)
  cluster.start(node)
  await cluster.untilReady(node)
  for (const other of others) cluster.start(other)
  await notice()
  for (const other of others) await cluster.untilReady(other, '?catalog=1')
  await using writer = new SteadyWriter(others, cluster.boundMs)
  await cluster.until(writer.progress())
  await correct(scene, node, line)
  await writer.judge(cluster.nodes)
}

/** Waits until a node has refused to run, with a message that matches `advice`. */
export async function untilRefused(
  scene: Scene,
  node: OperatedNode,
  advice: RegExp,
): Promise<void> {
  const { cluster, note } = scene
  node.expectEnd()
  await cluster.until(() => (node.child.hasEnded ? undefined : `${node.line.id} still runs`))
  const { code } = await node.child.ended
  const text = node.child.stderr.at(-1) ?? ''
  if (code === 0 || !advice.test(text)) throw new Error(`The node ended with ${code}: ${text}`)
  note(`it refuses: ${text}`)
}

/** Waits until `doctor` names the cause on each of these nodes, without advice that would do harm. */
export async function untilDiagnosed(
  { cluster, note }: Scene,
  nodes: readonly OperatedNode[],
  cause: RegExp,
): Promise<void> {
  for (const { url, line } of nodes) {
    await cluster.until(async () => {
      const { risks } = await callJson<Diagnosis>(`${url}${API_BASE}/doctor`)
      const messages = risks.map(({ message }) => message)
      const found = messages.find((message) => cause.test(message))
      if (found === undefined || messages.some((message) => HARMFUL.test(message))) {
        return `doctor reports at ${line.id}: ${messages.join(' | ')}`
      }
      note(`doctor at ${line.id}: ${found}`)
      return undefined
    })
  }
}

async function correct({ cluster }: Scene, node: OperatedNode, line: Line): Promise<void> {
  if (node.isStarted) await cluster.stop(node)
  node.set(line)
  cluster.publish()
  cluster.start(node)
  await cluster.untilWhole()
}
