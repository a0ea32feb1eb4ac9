import { getEventListeners } from 'node:events'
import { expect, test } from 'vitest'
import { together } from './actors.ts'
import { LinkedSignal } from './linked-signal.ts'
import { collectGarbage, until } from './testing/index.ts'
import { untilAborted } from './waiting.ts'

test('actors stop at a timeout that nothing else refers to, also after a garbage collection', async () => {
  const ends: string[] = []
  const actors = together(together({ run: untilAborted }))
  void actors.run(AbortSignal.timeout(500)).then(() => ends.push('stopped'))
  await collectGarbage()
  expect(await until('the actors stop', () => ends[0])).toBe('stopped')
})

test('all links of a source share one listener, and abort with its reason unless they are released', () => {
  const source = new AbortController()
  const links = Array.from({ length: 20 }, () => new LinkedSignal(source.signal))
  expect(getEventListeners(source.signal, 'abort')).toHaveLength(1)
  links[0]?.release()
  source.abort('why')
  const reasons = links.map(({ signal }): unknown => signal.reason)
  expect(reasons).toEqual([undefined, ...Array.from({ length: 19 }, () => 'why')])
})

test('actors that have ended leave nothing in a signal that lives on', async () => {
  const { signal } = new AbortController()
  const given: WeakRef<AbortSignal>[] = []
  const run = (own: AbortSignal) => Promise.resolve(void given.push(new WeakRef(own)))
  await together({ run }).run(signal)
  await collectGarbage()
  expect(given.map((own) => own.deref())).toEqual([undefined])
  expect(getEventListeners(signal, 'abort')).toEqual([])
})
