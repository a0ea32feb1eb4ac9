import { planCheck, Prober, type Problem } from '@rollcall/checks'
import { silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { NetworkFault, limitSockets } from './probers.ts'

const checkOf = (port: number) => planCheck({ target: 'tcp' }, `tcp://db.test:${port}`)

test('checks that hang again leave sockets to the others, up to the limit', async () => {
  const outcomes: string[] = []
  let answer = Promise.resolve<Problem | undefined>({ reason: 'timeout', isClosed: false })
  const options = { socketsMax: 4, onCheck: (one: string) => outcomes.push(one), log: silentLog }
  const limited = limitSockets({ probe: () => answer }, options)
  const hanging = [1, 2, 3, 4].map(checkOf)
  for (const check of hanging) await limited.probe(check)
  answer = new Promise(() => {})
  outcomes.length = 0
  for (const check of hanging) void limited.probe(check)
  expect(outcomes).toEqual(['skipped'])
  void limited.probe(checkOf(5))
  expect(outcomes).toEqual(['skipped'])
  expect(await limited.probe(checkOf(6))).toMatchObject({ isOwnFault: true })
})

test('a node that is cut off doubts a timeout until another machine answers', async () => {
  const clock = new FakeClock()
  const probing = new Prober(clock).probe(planCheck({ command: ['sleep', '60'] }, undefined))
  await clock.advance(4_000)
  const reason = (await probing)?.reason ?? ''
  const networkFault = new NetworkFault(() => true)
  expect([networkFault.explains(reason), networkFault.explains('db answers 500')]).toEqual([
    true,
    false,
  ])
  await networkFault.wrap({ probe: () => Promise.resolve(undefined) }).probe(checkOf(2))
  expect(networkFault.explains(reason)).toBe(false)
})

test('persistent instances do not hide a mass lapse of others from protection', () => {
  const t = setUpPlane()
  const persistence = { revision: 1, checker: 'none' } as const
  for (let at = 0; at < 200; at += 1) {
    t.register({ service: 'db', id: `p${at}` }, { persistence, ttlMs: 3_600_000 })
  }
  for (let at = 0; at < 20; at += 1) t.register({ service: `s${at}` })
  t.run(95_000)
  expect(t.plane.stats().held).toBe(20)
})
