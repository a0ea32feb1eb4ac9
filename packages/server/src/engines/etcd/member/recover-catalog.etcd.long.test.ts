import { cpSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { silentLog, systemClock, systemRandom } from '@rollcall/runtime'
import { freePort, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { contentOf, doAll, put } from '../../../testing/engine-contract/storage.ts'
import { runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { METHODS } from '../client/methods.ts'
import { recoverCatalog } from './move-catalog.ts'
import { ask, FOUND, put as putAt, setUpMember, valueAt } from './testing/member-fixture.ts'

const never = new AbortController().signal

/** An engine that has written more than its member has, after the member has gone back to a copy. */
async function setUp() {
  const { root, options, open } = await setUpMember()
  const member = open()
  const place = { url: member.url, prefix: '/rollcall', node: 'n4' }
  const copy = join(root, 'copy')
  await member.begin(FOUND)
  const earlier = await runEtcdEngine(place)
  await doAll(earlier, put('kept'))
  await earlier.close()
  await member.stop()
  cpSync(options.folder, copy, { recursive: true })

  // This process takes its lane and restores, and the copy knows of neither.
  await member.begin({ kind: 'restart' })
  const engine = await runEtcdEngine(place)
  await until('etcd answers', () => engine.revision())
  for (let at = 0; at < 30; at += 1) await doAll(engine, put(`lost/${at}`))
  await using snapshot = await engine.snapshot()
  await engine.restore(snapshot, never)
  const lostRevision = await engine.revision()
  await member.stop()
  rmSync(options.folder, { recursive: true })
  cpSync(copy, options.folder, { recursive: true })
  return { member, engine, lostRevision }
}

test('an engine that has seen the lost writes, and a lost restore, continues above them', async () => {
  const t = await setUp()
  const watched = (async () => {
    for (;;) {
      try {
        for await (const _ of t.engine.watch(t.lostRevision + 1, never));
      } catch (error) {
        const { code } = error as { code: string }
        if (code !== 'unavailable') return code
      }
    }
  })()
  const parts = { clock: systemClock, random: systemRandom, log: silentLog }
  const place = { prefix: '/rollcall', node: 'n1', recoveredAtMs: 1 }
  await t.member.begin({ kind: 'recover' }, (url) =>
    recoverCatalog({ ...parts, ...place, url, select: (snapshot) => snapshot }),
  )
  expect(['generation_changed', 'compacted']).toContain(await watched)
  await until('the engine writes', () => doAll(t.engine, put('new')).then(() => true))
  expect(Object.keys(await contentOf(t.engine))).toEqual(['kept', 'new'])
  expect(await t.engine.revision()).toBeGreaterThan(t.lostRevision)
})

test('a member without a majority can be read from a copy', async () => {
  const { options, open } = await setUpMember()
  const member = open()
  await member.begin(FOUND)
  for (let at = 0; at < 20; at += 1) await putAt(member.url, `value ${at}`)
  // The second voter never starts.
  await ask(member.url, METHODS.memberAdd, {
    peerURLs: [`http://127.0.0.1:${await freePort()}`],
    isLearner: false,
  })
  await member.stop()

  const values: unknown[] = []
  for (const value of ['first copy', 'second copy']) {
    await member.inspectCopy(async (url) => {
      values.push(await valueAt(url))
      await putAt(url, value)
      values.push(await valueAt(url))
    })
  }

  expect(values).toEqual(['value 19', 'first copy', 'value 19', 'second copy'])
  expect(existsSync(`${options.folder}.copy`)).toBe(false)
})

test('an engine refuses a member that has gone back without a recovery', async () => {
  const t = await setUp()
  await t.member.begin({ kind: 'restart' })
  await until('the engine names the cause', () => {
    return t.engine.status().broken?.includes('older content') === true || undefined
  })
  await expect(t.engine.snapshot()).rejects.toMatchObject({ details: { reason: 'content_older' } })
})
