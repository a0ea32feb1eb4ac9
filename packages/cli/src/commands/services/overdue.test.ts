import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('explain and instances show an overdue heartbeat', async () => {
  await using r = await openRegistry()
  r.t.register({ id: 'dead' })
  r.t.run(80_000)
  r.t.register({ id: 'alive' }, { tags: ['new'] })
  const { out, err } = await r.run(['instances', 'web'])
  expect(out.slice(1)).toEqual([
    expect.stringMatching(/^dead .* overdue: none since 2023-11-14T22:13:20Z/),
    expect.not.stringContaining('overdue'),
  ])
  expect(err).toEqual([
    'The heartbeats of 1 instance are overdue; "rollcall explain web" says more.',
  ])
  expect((await r.run(['instances', 'web', '--tag', 'new'])).err).toEqual([])
  expect((await r.run(['explain', 'web', 'dead'])).text).toMatch(
    /^overdue: .* No heartbeat of .* has been accepted for 80 s/,
  )
})
