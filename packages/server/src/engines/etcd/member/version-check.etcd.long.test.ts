import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { EtcdRelease } from '../../../../../../scripts/programs/etcd.mjs'
import { METHODS } from '../client/methods.ts'
import { readBuckets } from './bolt-file.ts'
import { ask, FOUND, joinCluster, setUpMember } from './testing/member-fixture.ts'
import {
  askVersions,
  assertMayJoin,
  assertMayLaunch,
  launchProblem,
  needsRepair,
} from './version-check.ts'
import { readStored } from './version-facts.ts'

/** The checks never run the program. */
const programOf = (version: string) => ({ path: '/opt/etcd', version })
const refused = (part: string, reason = 'etcd_version') => ({
  code: 'unavailable',
  details: { reason },
  message: expect.stringContaining(part) as string,
})

async function founded(release?: EtcdRelease) {
  const fixture = await setUpMember({ release })
  const member = fixture.open()
  await member.begin(FOUND)
  const { folder } = fixture.options
  await until(
    'the version is saved',
    async () => (await readStored(folder))?.clusterVersion || undefined,
  )
  return {
    ...fixture,
    member,
    folder,
    launch: (version: string) => assertMayLaunch({ folder, program: programOf(version) }),
    join: async (version: string) =>
      assertMayJoin(
        programOf(version),
        await askVersions([`http://${fixture.raft}`, 'unix://n1:0'], undefined),
      ),
  }
}

test('a cluster at 3.4 accepts 3.5 but not 3.6, also while no member runs', async () => {
  const t = await founded('3.4')
  await t.join('3.5.16')
  await expect(t.join('3.6.18')).rejects.toMatchObject(refused('Install etcd 3.4 or 3.5'))

  await t.member.close()
  await t.launch('3.4.23')
  await t.launch('3.5.16')
  await expect(t.launch('3.6.18')).rejects.toMatchObject(refused('Install etcd 3.4 or 3.5'))
  await expect(t.join('3.4.23')).rejects.toMatchObject(refused(t.raft, 'raft_unreachable'))
})

test('a cluster of 3.5.16 needs a repair before 3.6 as soon as a member has joined', async () => {
  const t = await founded('3.5')
  expect(await needsRepair(t)).toBe(false)
  await t.launch('3.6.18')
  await expect(t.join('3.4.23')).rejects.toMatchObject(refused('Install etcd 3.5,'))
  await expect(t.join('3.6.18')).rejects.toMatchObject(refused('First run etcd 3.5.32'))

  const fixture = await setUpMember({ release: '3.5', name: 'n2' })
  const second = fixture.open()
  await joinCluster(second, fixture.raft, { url: t.member.url, name: 'n1', raft: t.raft })
  await until('the check finds it', async () => (await needsRepair(t)) || undefined)

  await second.close()
  await t.member.close()
  await expect(t.launch('3.6.18')).rejects.toMatchObject(refused('First run etcd 3.5.32'))
  await expect(t.launch('3.4.23')).rejects.toMatchObject(refused('Install etcd 3.5,'))
  await t.launch('3.5.37')
})

test('reads a bucket of many pages, survives a torn commit, and leaves damage to etcd', async () => {
  const t = await founded()
  const success = Array.from({ length: 100 }, (_, at) => ({
    request_put: { key: Buffer.from(`key${at}`), value: Buffer.alloc(100 * at) },
  }))
  await ask(t.member.url, METHODS.txn, { compare: [], success })
  await t.member.close()
  const file = join(t.folder, 'etcd/member/snap/db')
  const [keys, none] = (await readBuckets(file, ['key', 'none'])) ?? []
  expect([keys?.size, none?.size]).toEqual([100, 0])
  expect(Array.from(keys?.values() ?? []).at(-1)?.length).toBeGreaterThan(9_900)

  const whole = readFileSync(file)
  const pageBytes = whole.readUInt32LE(24)
  for (const page of [0, 1]) {
    const rootAt = page * pageBytes + 32
    writeFileSync(file, Buffer.from(whole).fill(7, rootAt, rootAt + 8))
    expect(await readStored(t.folder)).toMatchObject({ members: [{ url: `http://${t.raft}` }] })
  }
  const program = programOf('3.7.5')
  for (const damaged of ['', whole.subarray(0, 2 * pageBytes), whole.fill(1, 2 * pageBytes)]) {
    writeFileSync(file, damaged)
    expect(await launchProblem({ folder: t.folder, program })).toBeUndefined()
  }
  expect(await launchProblem({ folder: join(t.root, 'none'), program })).toBeUndefined()
})
