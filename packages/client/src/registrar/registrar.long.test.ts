import { expect, test } from 'vitest'
import { healthy, registrationOf, setUp } from '../testing/registrar.ts'

test('registers thousands at an older node, sixteen at a time', async () => {
  const held: (() => void)[] = []
  await using s = await setUp((seen, response) => {
    const answer = () => healthy(seen, response)
    if (s.registered.length === 0) answer()
    else held.push(answer)
  })
  for (let id = 0; id < 1_000; id += 1) s.registrar.put(registrationOf(`i${id}`))
  await s.until('sixteen are under way', () => held.length >= 16)
  await s.clock.advance(1_000)
  expect(held).toHaveLength(16)

  s.far.script = healthy
  for (const answer of held) answer()
  await s.registrar.settled()
  expect(s.registered).toHaveLength(1_000)
})
