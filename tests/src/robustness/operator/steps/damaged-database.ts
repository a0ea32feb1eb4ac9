/**
 * A step in which the disk of a member changes one bit.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { base64 } from '../../../support/catalog-client.ts'
import { damageDatabase } from '../../../support/damage-database.ts'
import { call, callJson, REPEATED } from '../../../support/http.ts'
import { runCli } from '../../../support/run-cli.ts'
import { oneOf } from '../../dice.ts'
import type { OperatedNode } from '../operated-node.ts'
import { end, type Scene } from '../scene.ts'

const PATH = `${API_BASE}/kv/damaged`
const VALUE = 'a-value-on-a-bad-disk'

/** No node returns or saves the wrong value, the others keep writing, and the repair works. */
export async function damageOne(scene: Scene): Promise<void> {
  const { cluster, clients, random, note } = scene
  const node = oneOf(cluster.voters, random)
  const { id, data } = node.line
  await cluster.until(async () => {
    const { status, text } = await call(node.url + PATH, { method: 'PUT', body: VALUE })
    return status === 200 ? undefined : `${id} accepts no write: ${text}`
  })
  await clients.untilProgress()
  await cluster.stop(node)
  note(`change one bit in the database of ${id}`)
  await damageDatabase(data, VALUE)
  cluster.start(node)
  for (const asked of cluster.nodes) await expectValue(scene, asked)
  await cluster.until(async () => {
    const { stdout } = await runCli(['doctor', '--server', node.url])
    return stdout.includes(`"${id}" is damaged`) ? undefined : `doctor says only: ${stdout}`
  })
  const backup = await runCli(['backup', '-', '--server', node.url])
  if (!backup.stdout.includes(base64(JSON.stringify(VALUE)))) {
    throw new Error(`The backup of ${id} lacks the value. ${backup.stderr}`)
  }
  await clients.untilProgress()
  await end(scene, node)
  await node.delete('member')
  cluster.start(node)
}

/** Waits for the first answer to a consistent read, which must be right. */
async function expectValue({ cluster }: Scene, { url, line }: OperatedNode): Promise<void> {
  let value: unknown
  await cluster.until(async () => {
    value = await callJson(`${url}${PATH}?consistency=linearizable`, REPEATED)
    return undefined
  })
  if (value !== VALUE) throw new Error(`${line.id} returns "${String(value)}" for "${VALUE}".`)
}
