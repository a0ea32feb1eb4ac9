/**
 * A cluster whose nodes run the members of etcd that store its catalog.
 *
 * @module
 */

import { rm } from 'node:fs/promises'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { expectAll, writeSome } from '../support/member-keys.ts'
import { startThree } from '../support/three-members.ts'

const IDS = ['n1', 'n2', 'n3']
const WRITES_WITHIN_MS = 5_000

test('three commands form a cluster that survives the loss of its leader and of a disk', async () => {
  await using nodes = await startThree()
  const written: string[] = []
  for (const id of IDS) written.push(...(await writeSome(nodes, id, id)))
  expect(written).toHaveLength(30)
  for (const id of IDS) await expectAll(nodes, id, written)

  const leader = (await nodes.clusterOf('n1')).catalog?.leader ?? ''
  const [survivor = '', other = ''] = IDS.filter((id) => id !== leader)
  await nodes.server(leader).kill9()
  const killedMs = systemClock.monotonicMs()
  await until('writes continue', async () => {
    return (await nodes.put(survivor, 'after', 'after')) === 200 || undefined
  })
  expect(systemClock.monotonicMs() - killedMs).toBeLessThan(WRITES_WITHIN_MS)
  await expectAll(nodes, other, [...written, 'after'])

  await rm(nodes.dataOf(leader), { recursive: true })
  await nodes.start(leader)
  await nodes.untilVoters(survivor, 3)
  await expectAll(nodes, leader, [...written, 'after'])
})
