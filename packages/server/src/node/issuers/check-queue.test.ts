import { expect, test } from 'vitest'
import { CheckQueue } from './check-queue.ts'

test('a flood of tokens delays only its own client, which is refused beyond a limit', async () => {
  const queue = new CheckQueue()
  const order: string[] = []
  const run = (client: string) => queue.run(client, async () => order.push(client))
  const flood = Array.from({ length: 2_003 }, () => run('flood'))
  const ends = await Promise.allSettled([...flood, run('other')])
  expect(order.indexOf('other')).toBe(3)
  expect(ends.filter(({ status }) => status === 'rejected')).toMatchObject([
    { reason: { code: 'unavailable' } },
  ])
})

test('runs two tasks at a time, of the clients in turn, also after a failure', async () => {
  const queue = new CheckQueue()
  const order: string[] = []
  const run = (name: string) =>
    queue.run(name.slice(0, 1), () => {
      order.push(name)
      return Promise.reject(new Error('A wrong token.'))
    })
  const ends = Promise.allSettled(['a1', 'a2', 'a3', 'a4', 'a5', 'b1', 'c1', 'b2'].map(run))
  expect(order).toEqual(['a1', 'a2'])
  await ends
  expect(order.splice(0)).toEqual(['a1', 'a2', 'a3', 'b1', 'c1', 'a4', 'b2', 'a5'])
  await Promise.allSettled(['a6', 'a7', 'a8'].map(run))
  expect(order).toEqual(['a6', 'a7', 'a8'])
})

test('with 10,000 tasks, it takes only one task of each further client', async () => {
  const queue = new CheckQueue()
  const run = (client: string) => queue.run(client, () => Promise.resolve())
  const crowd = Array.from({ length: 10_000 }, (_, at) => run(`c${at % 10}`))
  const [first, second] = [run('late'), run('late')]
  await expect(second).rejects.toThrow('Too many new tokens from this address are waiting')
  await expect(Promise.all([...crowd, first])).resolves.toHaveLength(10_001)
})
