import { MACHINE_SERVICE, RESTART_METADATA_KEY } from '@rollcall/protocol'
import { RESTART_WITHIN_MS, type ReplacedFile } from '@rollcall/runtime/replaced-files'
import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { findUpdates, judgeUpdates, type UpdateFindings } from './updates.ts'

const NONE = { names: [], count: 0 }

function judge(files: readonly ReplacedFile[], nowMs: number): UpdateFindings {
  return judgeUpdates({ files, agents: { pending: NONE, overdue: NONE }, nowMs })
}

/** Returns the findings about agents at a node with these machines, each as `ID NEED ENV`. */
async function findAmong(machines: readonly string[]): Promise<Omit<UpdateFindings, 'ownNotes'>> {
  await using t = await setUpApp()
  for (const [id = '', need, env] of machines.map((machine) => machine.split(' '))) {
    const metadata = need === undefined ? {} : { [RESTART_METADATA_KEY]: need }
    t.register({ service: MACHINE_SERVICE, id, ...(env !== undefined && { env }) }, { metadata })
  }
  const { risks, notes } = await findUpdates({
    instances: t.plane,
    members: undefined,
    clock: t.clock,
  })
  return { risks: risks.filter((sentence) => sentence.startsWith('The agent')), notes }
}

test('a rolling upgrade gives a note, and a forgotten restart a risk', () => {
  const files = [
    { name: 'Rollcall', sinceMs: 5_000 },
    { name: 'libc.so.6', sinceMs: 0 },
  ]
  const sentence: unknown = expect.stringMatching(
    /\(Rollcall, libc\.so\.6\).*one node at a time.*readyz/,
  )
  expect(judge([], RESTART_WITHIN_MS)).toEqual({ risks: [], ownNotes: [], notes: [] })
  expect(judge(files, RESTART_WITHIN_MS - 1)).toEqual({
    risks: [],
    ownNotes: [sentence],
    notes: [],
  })
  expect(judge(files, RESTART_WITHIN_MS)).toEqual({ risks: [sentence], ownNotes: [], notes: [] })
})

test('a rebuilt checkout stays a note', () => {
  const found = judge([{ name: 'Rollcall', sinceMs: 0, isCheckout: true }], 100 * RESTART_WITHIN_MS)
  expect(found).toEqual({ risks: [], ownNotes: [expect.stringContaining('(Rollcall)')], notes: [] })
})

test('names five of many files', () => {
  const files = Array.from({ length: 7 }, (_, at) => ({ name: `l${at}.so`, sinceMs: 0 }))
  expect(judge(files, 0).ownNotes.join()).toContain('l4.so and 2 more)')
})

test('finds the agents of all envs, and ignores machines without a known entry', async () => {
  expect(await findAmong(['a', 'b unknown'])).toEqual({ risks: [], notes: [] })
  expect(await findAmong(['a', 'b pending', 'c overdue', 'd overdue staging'])).toEqual({
    risks: [expect.stringContaining('The agents on c, d still run files that an update')],
    notes: [expect.stringContaining('The agent on b still runs files that a recent update')],
  })
})

test('names the same five agents at every node, and counts the rest', async () => {
  const machines = Array.from({ length: 8 }, (_, at) => `m${at} overdue`)
  const found = await findAmong(machines)
  expect(found.risks).toEqual([expect.stringContaining('on m0, m1, m2, m3, m4 and 3 more still')])
  expect(await findAmong(machines.toReversed())).toEqual(found)
})
