import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('rolls back an edit, a rollback and a delete', async () => {
  await using r = await openRegistry()
  const kv = (line: string) => r.run(['kv', ...line.split(' ')])
  const value = async (line = 'get c/a') => (await kv(line)).bytes.toString()
  await kv('put c/a good')
  expect(await kv('history c/a')).toMatchObject({
    code: 3,
    err: [expect.stringMatching(/It last changed at \d.*audit --name c\/a.*retention set c\/$/s)],
  })
  await kv('retention set c/')
  expect((await kv('retention list')).out.slice(1, 3)).toEqual([
    expect.stringMatching(/^c\/ +10$/),
    'Without a rule, each key that starts with "nacos/" keeps 20 earlier versions.',
  ])
  expect((await kv('rollback c/a')).err).toEqual([expect.stringContaining('no earlier value')])
  await kv('put c/a bad')
  const [, current = '', earlier = ''] = (await kv('history c/a')).out
  expect([current, earlier]).toEqual([
    expect.stringMatching(/Z +- +3 +current$/),
    expect.stringMatching(/ - +- +4 +earlier$/),
  ])
  const [good] = earlier.split(' ')
  expect(await value(`history c/a --revision ${good}`)).toBe('good')
  expect((await kv(`rollback c/a --if-revision ${good}`)).err[0]).toContain('is at revision')
  for (const [line, after] of [
    ['rollback c/a', 'good'],
    ['rollback c/a', 'bad'],
    ['delete c/a', ''],
    ['rollback c/a', 'bad'],
    [`rollback c/a --to ${good}`, 'good'],
  ] as const) {
    expect([line, (await kv(line)).code, await value()]).toEqual([line, 0, after])
  }
  expect((await kv('retention delete c/')).code).toBe(0)
  expect((await kv('retention delete c/')).code).toBe(3)
})

test('a write in a terminal says that it has replaced a value without a history', async () => {
  await using r = await openRegistry()
  const said = async (line: string, input?: object) =>
    (await r.run(line.split(' '), { isTerminal: true, input: JSON.stringify(input ?? '') })).err
  const gone = [expect.stringMatching(/^"c\/a" has no history, .* retention set c\/$/)]
  const remove = [{ delete: { key: 'c/a' } }]
  for (const [line, input, note] of [
    ['kv put c/a 2', undefined, gone],
    ['kv delete c/a', undefined, gone],
    ['kv delete --prefix c/', undefined, gone],
    ['kv import', [{ key: 'c/a', value: 'Mg==' }], gone],
    ['txn', { then: remove }, gone],
    ['txn', { otherwise: remove }, []],
    ['kv import --dry-run', [{ key: 'c/a', value: 'Mg==' }], []],
    ['kv put c/a 2 --json', undefined, []],
    ['kv put c/ new', undefined, []],
    ['kv retention set c/', undefined, []],
    ['kv put c/a 2', undefined, []],
  ] as const) {
    expect((await r.run(['kv', 'put', 'c/a', '1'])).err).toEqual([])
    expect([line, await said(line, input)]).toEqual([line, note])
  }
})
