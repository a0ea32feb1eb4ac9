import { readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { EtcdRelease } from '../../../../../../scripts/programs/etcd.mjs'
import { EtcdFailure } from '../client/etcd-failure.ts'
import type { RequestOp } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import { FILES } from '../member/etcd-arguments.ts'
import type { OwnMember } from '../member/own-member.ts'
import { ask, FOUND, setUpMember } from '../member/testing/member-fixture.ts'
import { compareHashes } from './compare-hashes.ts'

const VALUE = 'a-value-on-a-bad-disk'
const TIMEOUT_MS = 300_000

/** Starts three members, of which `last` may have another release. */
async function setUp(release?: EtcdRelease, lastRelease = release) {
  const places = [
    await setUpMember({ name: 'n1', release }),
    await setUpMember({ name: 'n2', release }),
    await setUpMember({ name: 'n3', release: lastRelease }),
  ] as const
  const members = [places[0].open(), places[1].open(), places[2].open()] as const
  const [first, second, last] = members
  await first.begin(FOUND)
  await write(first, putOf('key', VALUE))
  const all = places.map(({ options, raft }) => ({ name: options.name, url: `http://${raft}` }))
  for (const at of [1, 2] as const) {
    const learner = { peerURLs: [`http://${places[at].raft}`], isLearner: true }
    const { member } = await until('it is added', () => ask(first.url, METHODS.memberAdd, learner))
    await members[at].begin({ ...FOUND, kind: 'join', initialCluster: all.slice(0, at + 1) })
    expect(await decided(members[at])).toBe('sound')
    await until('it votes', () => ask(first.url, METHODS.memberPromote, { ID: member.ID }))
  }
  return { members, first, second, last, lastFile: join(places[2].options.folder, FILES.database) }
}

function putOf(key: string, value = key): RequestOp {
  return { request_put: { key: Buffer.from(key), value: Buffer.from(value) } }
}

async function write({ url }: OwnMember, ...success: RequestOp[]): Promise<number> {
  const request = { compare: [], success }
  const { header } = await until('etcd writes', () => ask(url, METHODS.txn, request))
  return Number(header?.revision)
}

/** Releases differ in whether they keep a tombstone at the revision of a compaction. */
async function compactAtTombstone(member: OwnMember): Promise<void> {
  await write(member, putOf('brief'), putOf('rewritten'))
  const revision = await write(member, { request_delete_range: { key: Buffer.from('brief') } })
  await until('etcd compacts', () =>
    ask(member.url, METHODS.compact, { revision, physical: true }).catch(
      (error: unknown) => (error instanceof EtcdFailure && error.kind === 'compacted') || undefined,
    ),
  )
}

async function verdictOf({ url }: OwnMember) {
  const sockets = dirname(url.slice('unix:'.length))
  const { signal } = new AbortController()
  return (await compareHashes({ url, sockets, clock: systemClock, signal }))?.verdict.kind
}

/** Returns the first verdict for which enough hashes were comparable. */
function decided(member: OwnMember) {
  return until('the hashes are comparable', async () => {
    const kind = await verdictOf(member)
    return kind === 'unknown' ? undefined : kind
  })
}

test.each([
  ['one release', undefined, undefined],
  ['3.4 and 3.5', '3.4', '3.5'],
] as const)(
  'members of %s agree through writes and compactions, and differ after one bit has changed',
  async (_, release, lastRelease) => {
    const { members, first, second, last, lastFile } = await setUp(release, lastRelease)
    for (let round = 0; round < 10; round += 1) {
      const [during] = await Promise.all([
        Promise.all(members.map(decided)),
        compactAtTombstone(first),
      ])
      const idle = await Promise.all(members.map(decided))
      await write(first, putOf(`key-${round}`))
      expect(new Set([...during, ...idle, await decided(last)])).toEqual(new Set(['sound']))
    }

    await compactAtTombstone(last)
    await last.stop()
    const content = await readFile(lastFile, 'latin1')
    await writeFile(lastFile, content.replaceAll(VALUE, `A${VALUE.slice(1)}`), 'latin1')
    await last.begin({ kind: 'restart' })
    await until('n3 is damaged', async () => (await verdictOf(last)) === 'damaged' || undefined)
    await until('n1 is sound', async () => (await verdictOf(first)) === 'sound' || undefined)

    await second.stop()
    expect([await decided(first), await decided(last)]).toEqual(['disputed', 'disputed'])
  },
  TIMEOUT_MS,
)
