import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { fileTime, givenUpPath, givenUpRisks } from './given-up.ts'

test('reports each catalog that a node has given up, until it leaves the data folder', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-given-up-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const backup = givenUpPath(folder, fileTime(1_000), 'backup')
  const unsaved = givenUpPath(folder, fileTime(2_000), 'unsaved')
  for (const name of ['catalog', `member-${fileTime(0)}`]) mkdirSync(join(folder, name))
  mkdirSync(unsaved)
  for (const file of [backup, `${backup}.checked`]) writeFileSync(file, '')

  expect(await givenUpRisks(folder)).toEqual([
    expect.stringContaining(`in the backup ${folder}/catalog-19700101T000001Z.backup;`),
    expect.stringContaining(`only in the etcd data in ${unsaved}.`),
  ])
  for (const path of [backup, unsaved]) rmSync(path, { recursive: true })
  expect(await givenUpRisks(folder)).toEqual([])
  expect(await givenUpRisks(join(folder, 'missing'))).toEqual([])
})
