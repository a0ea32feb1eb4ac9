import { expect, test } from 'vitest'
import { accessText, as, setUpApp } from '../testing/index.ts'

const READ = { area: 'services', prefix: '', may: 'read' } as const

test('a change of the access file ends the open requests of the principals that it concerns', async () => {
  await using t = await setUpApp({
    access: accessText({ kept: [READ], removed: [READ], narrowed: [READ] }),
  })
  const { url } = await t.listen()
  t.register()
  const get = (path: string, principal: string) => fetch(`${url}/registry/v1${path}`, as(principal))
  const read = async (principal: string) => {
    const answer = await get('/services/web', principal)
    await answer.arrayBuffer()
    return answer.status
  }
  const names = ['kept', 'removed', 'narrowed']
  expect(await Promise.all(names.map(read))).toEqual([200, 200, 200])
  const watches = await Promise.all(names.map((name) => get('/watch?service=web', name)))
  const ends = watches.map((watch) =>
    watch.text().then(
      () => 'ended in order',
      () => 'cut off',
    ),
  )
  await t.untilWaiting(3)

  t.accessFile?.write(accessText({ kept: [READ], narrowed: [{ ...READ, prefix: 'pay-' }] }))

  await t.untilWaiting(1)
  expect(await Promise.all(names.map(read))).toEqual([200, 401, 403])
  t.waiters.drain()
  expect(await Promise.all(ends)).toEqual(['ended in order', 'cut off', 'cut off'])
})
