import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { POLICY_ID, type LiveRecord } from '../record/record.ts'
import { summaryOf } from '../record/summary.ts'
import { receive } from '../replication/receive.ts'
import { storedOf } from './table-lines.ts'
import { settled, setUp } from './testing/set-up.ts'
import { shownBy, web } from './testing/started-node.ts'
import { never } from './testing/stopped-node.ts'

const BOOTING = { isNewChange: false, isBooting: true, handOver: () => {} }
const withoutChecksums = (text: string) => text.replaceAll(/^"\d+"\n/gm, '')

/** A journal with the instances `a` and `b`, of a node that was killed. */
async function setUpJournal() {
  const { node, path, clock } = setUp()
  const before = node()
  await before.load()
  for (const id of ['a', 'b']) before.register(id)
  await before.append()
  const records = () => Array.from(before.plane.core.table.entries(), storedOf)
  const edit = (change: (text: string) => string) => {
    const journal = path('instances-journal-0.ndjson')
    writeFileSync(journal, change(readFileSync(journal, 'utf8')))
  }
  const startBeside = async (ofPeer: ReturnType<typeof records>) => {
    const after = node()
    const { core } = after.plane
    await settled(clock, after.warmStart.read(never))
    for (const whole of ofPeer) {
      const cached = core.memory.diskCache?.expand(summaryOf(whole.key, whole.record as LiveRecord))
      receive(core, cached ?? whole, BOOTING)
    }
    await settled(clock, after.warmStart.fill(never))
    return after
  }
  return { before, records, edit, startBeside }
}

test('a node without peers skips a damaged line, and warns', async () => {
  const { edit, startBeside } = await setUpJournal()
  edit((text) => text.replace('10.0.0.1', '10.0.0.3'))
  const after = await startBeside([])
  expect(after.ids()).toEqual(['b'])
  expect(after.lines.filter((line) => line.startsWith('warn'))).toEqual([
    expect.stringContaining('damaged lines'),
  ])
})

const plus = (amount: number) => (stamp: string) => String(Number(stamp) + amount)

test.for<[string, string | RegExp, (found: string) => string]>([
  ['an address', '10.0.0.1', () => '10.0.0.3'],
  ['the flag of a cancel', ',0,0],[', () => ',1,0],['],
  ['the lifetime', /(?<="a",\[)\d+/, plus(1)],
  ['the version of the life', /(?<="a",\[\d+,0,)\d+/, plus(10_000_000)],
  ['the version of the content', /(?<=\],\[\d+,0,)\d+/, plus(10_000_000)],
])('a damaged line loses against a peer, with and without a checksum: %s', async ([, from, to]) => {
  for (const format of [String, withoutChecksums]) {
    const { records, edit, startBeside } = await setUpJournal()
    edit((text) => {
      expect(text).toMatch(from)
      return format(text).replace(from, to)
    })
    const after = await startBeside(records())
    expect(Array.from(after.plane.core.table.entries(), storedOf)).toEqual(records())
  }
})

test('the later changes in a journal without checksums win against a peer', async () => {
  const { before, records, edit, startBeside } = await setUpJournal()
  const ofPeer = records()
  before.run(5_000)
  before.register('a', 'web', { version: '2' })
  before.plane.set({ ...web, id: 'a' }, { statusOverride: 'down' })
  before.plane.cancel({ ...web, id: 'b' })
  before.register('c')
  before.plane.protect(web, 'forbid')
  await before.append()
  edit(withoutChecksums)
  const after = await startBeside(ofPeer)
  expect(shownBy(after)).toEqual(shownBy(before))
  expect(after.entry({ id: POLICY_ID })?.record.override?.value).toBe('protection_forbidden')
})

test('a line without a checksum whose stamps are ahead of the clock is used if no peer has its instance', async () => {
  const { edit, startBeside } = await setUpJournal()
  edit((text) => withoutChecksums(text).replace(/^\d+$/m, '1'))
  expect((await startBeside([])).ids()).toEqual(['a', 'b'])
})
