import { RESTART_WITHIN_MS, type ReplacedFile } from '@rollcall/runtime/replaced-files'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { registrationsOf, surveyOf } from '../testing/surveys.ts'
import { restartNeedReader } from './restart-need.ts'

test('the machine has an entry only while the files of its agent are replaced', async () => {
  const clock = new FakeClock()
  let files: ReplacedFile[] = []
  const read = restartNeedReader(clock, () => Promise.resolve(files))
  const metadataAfter = async (ms: number) => {
    await clock.advance(ms)
    return registrationsOf({ ...surveyOf([]), restart: await read() })[0]?.body.metadata ?? {}
  }
  expect(Object.keys(await metadataAfter(0))).not.toContain('rollcall.restart')
  files = [{ name: 'Node.js', sinceMs: clock.wallMs() }]
  expect(Object.keys(await metadataAfter(9_999))).not.toContain('rollcall.restart')
  expect(await metadataAfter(1)).toMatchObject({ 'rollcall.restart': 'pending' })
  expect(await metadataAfter(RESTART_WITHIN_MS)).toMatchObject({ 'rollcall.restart': 'overdue' })
  files = []
  expect(Object.keys(await metadataAfter(10_000))).not.toContain('rollcall.restart')
})
