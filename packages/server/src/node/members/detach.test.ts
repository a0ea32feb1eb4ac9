import { mkdir, readdir, rm, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import type { Config } from '../../config/index.ts'
import { DataFolder } from '../data-folder/data-folder.ts'
import { detachFolder } from './detach.ts'

const OF_CLUSTER = ['cluster.json', 'instances-1.ndjson', 'instances.ndjson', 'zones.ndjson']
const OTHERS = ['audit.ndjson', 'catalog']

/** The folder of a run that was interrupted after it had moved the member, so it needs no etcd. */
async function setUp() {
  const folder = await temporaryFolder()
  onTestFinished(async () => folder[Symbol.asyncDispose]())
  const data = folder.path
  await mkdir(join(data, 'detaching', 'member'), { recursive: true })
  for (const name of [...OF_CLUSTER, ...OTHERS]) await writeFile(join(data, name), '')
  const surroundings = { clock: new FakeClock(), random: seededRandom(1), log: silentLog }
  return { data, detach: () => detachFolder({ ...surroundings, config: { data } as Config }) }
}

const namesIn = async (folder: string) => (await readdir(folder)).toSorted()

test('finishes an interrupted run, and moves only the files that lead to the cluster', async () => {
  const { data, detach } = await setUp()

  const { previous } = await detach()

  expect(await namesIn(previous)).toEqual([...OF_CLUSTER, 'member'].toSorted())
  expect(await namesIn(data)).toEqual([...OTHERS, basename(previous)])
  await expect(detach()).rejects.toThrow('detached already')
})

test('moves nothing while a node uses the folder', async () => {
  const { data, detach } = await setUp()
  await using _node = await DataFolder.open(data, silentLog)

  await expect(detach()).rejects.toThrow('uses the data folder')

  expect(await namesIn(join(data, 'detaching'))).toEqual(['member'])
})

test('the folder stays in its cluster until all other files have been moved', async () => {
  const { data, detach } = await setUp()
  const obstacle = join(data, 'detaching', 'zones.ndjson')
  await mkdir(obstacle)

  await expect(detach()).rejects.toMatchObject({ syscall: 'rename' })
  expect(await namesIn(data)).toContain('cluster.json')

  await rm(obstacle, { recursive: true })
  await detach()
  expect(await namesIn(data)).not.toContain('cluster.json')
})
