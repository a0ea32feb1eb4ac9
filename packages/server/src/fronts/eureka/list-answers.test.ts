import { gunzipSync } from 'node:zlib'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { CALLERS } from '../../security/index.ts'
import { AnswerCache, atOnce } from '../shared/answers/answer-cache.ts'
import { Directory } from './directory.ts'
import { listAnswer, type List } from './list-answers.ts'
import { ListKey } from './list-key.ts'
import { rowsOf } from './read-routes.ts'

test('a long list lets other work run, and has the state of its request or a later one', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  t.registerMany(1_000, 'i')
  using directory = new Directory({
    scope: 'chosen',
    all: t.operationsOf(CALLERS.node),
    clock: t.clock,
  })
  const clock = new FakeClock()
  let nowMs = 0
  vi.spyOn(clock, 'monotonicMs').mockImplementation(() => (nowMs += 100))
  const answers = new AnswerCache(clock)
  const rowsNow = () => [...directory.apps.values()].flatMap(({ rows }) => [...rows.values()])
  const rows = vi.fn<List['rows']>(() => rowsOf([...directory.apps.values()], () => true))
  const read = async (): Promise<string> => {
    void directory.update()
    const list: List = {
      view: 'all',
      key: new ListKey('apps'),
      state: directory.state,
      rows,
      hash: () => atOnce(`UP_${rowsNow().length}_`),
      frame: (format, { hash }) => format.list(1, hash),
    }
    const headers = { accept: 'application/json', 'accept-encoding': 'gzip' }
    const text = String(gunzipSync((await listAnswer(answers, list, { headers })).body ?? ''))
    return `${/UP_\d+_/.exec(text)?.[0]} ${text.split('"instanceId"').length - 1}`
  }
  const reads = [read(), read()]
  expect(clock.pending).toBe(1)
  for (const id of ['i0', 'i1']) {
    t.plane.cancel(t.ref({ id }))
    reads.push(read())
  }
  await clock.advance(0)
  const [before, after] = ['UP_1000_ 1000', 'UP_998_ 998']
  expect(await Promise.all(reads)).toEqual([before, before, after, after])
  expect(await read()).toBe(after)
  expect(rows).toHaveBeenCalledTimes(2)
})
