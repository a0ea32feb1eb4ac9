/**
 * Steps that start one node with a wrong secret, certificate, id or zone.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createAuthority, temporaryFolder } from '@rollcall/runtime/testing'
import { oneOf } from '../../dice.ts'
import { commit, commitFirst, untilDiagnosed, untilRefused } from '../mistake.ts'
import type { Scene } from '../scene.ts'
import { newSecret } from './lines.ts'

const WRONG_ZONE = ['--zone', 'mistyped']

/** The secret is mistyped, and then missing. Even a forced recovery must be refused. */
export async function wrongSecret(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const hasSecret = cluster.withoutMember.line.secrets.length > 0
  for (const secrets of [[newSecret(random)], ...(hasSecret ? [[]] : [])]) {
    const node = oneOf(cluster.voters, random)
    const notice = async (): Promise<void> => {
      await cluster.untilReady(node)
      await untilDiagnosed(scene, cluster.voters, /--cluster-secret/)
      await cluster.members(node, ['recover', '--force'], 1)
    }
    await commit(scene, { node, wrong: { secrets }, notice })
  }
}

/** The certificate for clients has expired, and then has the key of another one. */
export async function wrongCertificate(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const node = oneOf(cluster.voters, random)
  await using folder = await temporaryFolder()
  const [cert, key] = [join(folder.path, 'tls.crt'), join(folder.path, 'tls.key')]
  const wrong = { more: ['--tls-cert', cert, '--tls-key', key, '--tls-allow-plain'] }
  const authority = await createAuthority()
  const expired = await authority.server({ notAfter: new Date('2021-01-01') })
  await writeFile(cert, expired.cert)
  await writeFile(key, expired.key, { mode: 0o600 })
  await commit(scene, { node, wrong, notice: () => untilDiagnosed(scene, [node], /expired/) })
  await writeFile(cert, (await authority.server()).cert)
  await commit(scene, { node, wrong, notice: () => untilRefused(scene, node, /--tls-key/) })
}

/** A member gets the id of another member, and that of the node without a member, and vice versa. */
export async function wrongId(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const voter = oneOf(cluster.voters, random)
  const other = oneOf(
    cluster.voters.filter((node) => node !== voter),
    random,
  )
  for (const [node, { line }] of [
    [voter, other],
    [voter, cluster.withoutMember],
    [cluster.withoutMember, voter],
  ] as const) {
    const notice = (): Promise<void> => untilRefused(scene, node, /--id/)
    await commit(scene, { node, wrong: { id: line.id }, notice })
  }
}

/** With `--peers`, a node of another zone would otherwise link that zone. */
export async function wrongZone(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  for (const option of ['--join', '--peers']) {
    const node = oneOf(cluster.voters, random)
    const wrong = { more: WRONG_ZONE, others: [option, node.line.others[1] ?? ''] }
    const notice = (): Promise<void> => untilRefused(scene, node, /--zone default/)
    await commit(scene, { node, wrong, notice })
  }
}

export async function wrongZoneFirst(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const node = oneOf(cluster.voters, random)
  const notice = (): Promise<void> => untilDiagnosed(scene, cluster.voters, /same --zone/)
  await commitFirst(scene, { node, wrong: { more: WRONG_ZONE }, notice })
}
