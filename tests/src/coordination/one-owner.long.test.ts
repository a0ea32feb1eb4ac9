/**
 * Shell scripts under `lock`, `leader` and `work`, through signals, cuts and rolling restarts. The
 * judge reads what the programs of the scripts have logged.
 *
 * @module
 */

import { join } from 'node:path'
import { API_BASE, type GroupView } from '@rollcall/protocol'
import { sample, seededRandom } from '@rollcall/runtime'
import { temporaryFolder, testSeed } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson } from '../support/http.ts'
import { Contest } from '../support/one-owner/contest.ts'
import { handOversOf, overlapsOf } from '../support/one-owner/item-log.ts'
import { startServer } from '../support/spawn-server.ts'

const SEED = testSeed()

const STEPS: readonly ((contest: Contest) => Promise<void>)[] = [
  (contest) => contest.stopOwner('SIGINT'),
  (contest) => contest.stopOwner('SIGHUP'),
  (contest) => contest.restartAll(),
  (contest) => contest.killOwner(),
  (contest) => contest.cutOwner(),
  (contest) => contest.cutOwner('SIGTERM'),
  (contest) => contest.cutAll(),
]

test(`never two programs at once, and no saved item twice (SEED=${SEED})`, async () => {
  await using node = await startServer()
  await using folder = await temporaryFolder()
  const get = <T>(path: string) => callJson<T>(`${node.url}${API_BASE}/${path}`)
  const kinds = [
    {
      words: ['lock', 'job'],
      subjects: 1,
      hasBoth: async () => (await get<{ waiting: number }>('locks/job')).waiting === 1,
    },
    {
      words: ['leader', 'job'],
      subjects: 1,
      hasBoth: async () => (await get<{ queue: unknown[] }>('elections/job')).queue.length === 2,
    },
    {
      words: ['work', 'job', '--count', '4'],
      subjects: 4,
      hasBoth: async () => {
        const { members } = await get<GroupView>('groups/job')
        return members.map(({ shards, revoking }) => `${shards}+${revoking}`).join() === '2+0,2+0'
      },
    },
  ]
  const play = async (kind: (typeof kinds)[number], at: number) => {
    const random = seededRandom(SEED + at)
    const log = join(folder.path, `log-${at}`)
    await using contest = await Contest.start({ ...kind, node: node.http, log, random })
    for (const step of sample(STEPS, STEPS.length, random)) {
      await step(contest).catch((cause: unknown) => {
        throw new Error(`${String(step)} has failed.\n${contest.output()}`, { cause })
      })
    }
    return contest.turns()
  }
  const ends = await Promise.allSettled(kinds.map(play))
  expect(ends.filter(({ status }) => status === 'rejected')).toEqual([])
  const [locks = [], leads = [], shards = []] = ends.flatMap((end) =>
    end.status === 'fulfilled' ? [end.value] : [],
  )
  expect([locks, leads, shards].flatMap(overlapsOf)).toEqual([])
  expect(handOversOf(shards).filter(({ twice }) => twice !== 0)).toEqual([])
  for (const turns of [locks, leads, shards]) {
    expect(handOversOf(turns).length).toBeGreaterThanOrEqual(3)
  }
})
