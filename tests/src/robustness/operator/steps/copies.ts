/**
 * The step that starts copies of the members' data folders while the cluster runs.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { copyDataFolder } from '../../../support/copy-data-folder.ts'
import { call } from '../../../support/http.ts'
import { runCli } from '../../../support/run-cli.ts'
import { oneOf } from '../../dice.ts'
import { untilRefused } from '../mistake.ts'
import { freeAddress, OperatedNode } from '../operated-node.ts'
import type { Scene } from '../scene.ts'
import { SteadyWriter } from '../steady-writer.ts'
import { clusterAt, flawOf } from '../whole.ts'

/** The copies start with the original ids, with other ids, and with the original ids again. */
const ID_SUFFIXES = ['', '-copy', '']
const KEY_PATH = `${API_BASE}/kv/copied`

/**
 * The copies have other addresses, the same secret, and a list of only the copies. All of them
 * exit. The operator then detaches one of them, as their message advises.
 */
export async function copyFolders(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const copies: OperatedNode[] = []
  try {
    await put(scene, cluster.withoutMember, 'original')
    for (const node of cluster.voters) {
      const copy = await OperatedNode.lay({ ...node.line, raft: await freeAddress() })
      copies.push(copy)
      await cluster.until(() => unlessRead(node, 'original'))
      await cluster.stop(node)
      await copyDataFolder(node.line.data, copy.line.data)
      cluster.start(node)
      await cluster.untilWhole()
    }
    await using writer = new SteadyWriter(cluster.voters, cluster.boundMs)
    for (const suffix of ID_SUFFIXES) await startCopies(scene, copies, suffix)
    await cluster.untilWhole()
    for (const copy of copies) await untilRefused(scene, copy, /rollcall members detach/)
    await runDetached(scene, oneOf(copies, random))
    await cluster.until(writer.progress())
    await writer.judge(cluster.nodes)
  } finally {
    await Promise.all(copies.map((copy) => copy[Symbol.asyncDispose]()))
  }
}

async function startCopies(
  { cluster, note }: Scene,
  copies: readonly OperatedNode[],
  suffix: string,
): Promise<void> {
  const others = ['--join', copies.map(({ line }) => line.http).join(',')]
  for (const [at, copy] of copies.entries()) {
    copy.set({ id: `${cluster.voters[at]?.line.id}${suffix}`, others })
    note(`start a copy as ${copy.line.id}`)
    copy.start()
  }
  await cluster.until(() =>
    copies.every(({ child }) => child.hasEnded) ? undefined : 'a copy still runs',
  )
}

async function runDetached(scene: Scene, copy: OperatedNode): Promise<void> {
  const { cluster, note } = scene
  const { id, http, data, etcd } = copy.line
  note(`detach the copy of ${id}`)
  const { code, stderr } = await runCli([
    'members',
    'detach',
    '--data',
    data,
    '--etcd-bin',
    etcd.path,
  ])
  if (code !== 0) throw new Error(`members detach ended with ${code}: ${stderr}`)
  copy.set({ others: ['--join', http] })
  copy.start()
  await cluster.until(() => flawOf([copy], 0))
  await cluster.until(() => unlessRead(copy, 'original'))
  await put(scene, copy, 'detached')
  await cluster.until(() => unlessRead(cluster.withoutMember, 'original'))
  const [ofCopy, ofOriginal] = await Promise.all([copy, cluster.withoutMember].map(clusterAt))
  if (ofCopy?.catalog?.clusterToken === ofOriginal?.catalog?.clusterToken) {
    throw new Error('The detached copy has the token of the original cluster.')
  }
}

function put({ cluster }: Scene, { url, line }: OperatedNode, body: string): Promise<void> {
  return cluster.until(async () => {
    const { status, text } = await call(`${url}${KEY_PATH}`, { method: 'PUT', body })
    return status === 200 ? undefined : `${line.id} accepts no write: ${text}`
  })
}

/** Returns what the node answers, unless that is the value. */
async function unlessRead({ url, line }: OperatedNode, value: string): Promise<string | undefined> {
  const { text } = await call(`${url}${KEY_PATH}?consistency=linearizable`)
  return text === JSON.stringify(value) ? undefined : `${line.id} returns ${text}`
}
