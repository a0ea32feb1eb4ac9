import { systemClock } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { doAll, put, remove } from '../../../testing/engine-contract/storage.ts'
import { etcdOfFile, runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { AnyMember } from './any-member.ts'
import { readChangesSince } from './content-changes.ts'

const etcd = etcdOfFile('changes')

/** A catalog with three keys. `changes` compares the catalog with that state. */
async function setUp() {
  const place = { url: etcd.url, prefix: etcd.newPrefix() }
  const engine = await runEtcdEngine(place)
  const restore = async () => engine.restore(await engine.snapshot(), new AbortController().signal)
  const { revision } = await doAll(engine, put('a'), put('b'), put('c'))
  const member = new AnyMember([etcd.url], systemClock)
  onTestFinished(() => member[Symbol.dispose]())
  return {
    place,
    engine,
    restore,
    changes: () => readChangesSince(member.ask, place.prefix, revision),
  }
}

test('the start of a node is no change of the content', async () => {
  const { place, changes } = await setUp()

  await runEtcdEngine({ ...place, node: 'n2' })

  expect(await changes()).toEqual({ written: 0, deleted: 0, hasMore: false })
})

test('counts a deletion, although a new key keeps the number of keys the same', async () => {
  const { engine, changes } = await setUp()

  await doAll(engine, put('a', 'overwritten'), remove('b'), put('d'))

  expect(await changes()).toEqual({ written: 2, deleted: 1, hasMore: false })
})

test('cannot compare content that a restore has replaced', async () => {
  const { restore, changes } = await setUp()

  await restore()

  expect(await changes()).toBeUndefined()
})
