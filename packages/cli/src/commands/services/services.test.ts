import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('services and instances take the same filters, and an instance must match all', async () => {
  await using r = await openRegistry()
  r.t.register({ service: 'api' }, { tags: ['blue'], metadata: { team: 'pay' } })
  r.t.register({ id: 'a' }, { tags: ['blue', 'canary'], version: '2', metadata: { team: 'shop' } })
  r.t.register({ id: 'b' }, { tags: ['blue'], version: '1', metadata: { team: 'shop' } })
  const rows = async (line: string, columns: number) =>
    (await r.run(line.split(' '))).out.slice(1).map((row) => row.split(/\s+/, columns).join(' '))
  expect(await rows('services --tag blue', 3)).toEqual(['api default 1', 'web default 2'])
  expect(await rows('services --meta team=shop --version 1', 3)).toEqual(['web default 1'])
  expect(await rows('services --tag canary --tag blue', 3)).toEqual(['web default 1'])
  expect(await rows('services --tag canary --version 1', 3)).toEqual([])
  expect(await rows('instances web --tag canary --tag blue', 1)).toEqual(['a'])
})
