import { expect, test } from 'vitest'
import { openRegistry, type Registry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'

async function withMachines(): Promise<Registry> {
  const r = await openRegistry()
  for (const name of ['db-1', 'db-2', 'web-1']) {
    const place = ['--ns', 'pool', '--id', name]
    await r.run(['resource', 'add', 'machine', `hostname=${name}`, 'os=linux', ...place])
  }
  return r
}

test('searches all properties or one, and shows which matched', async () => {
  await using r = await withMachines()
  const { out } = await r.run(['search', 'db-', '--mode', 'prefix'])
  expect(out[0]).toMatch(/^TYPE +ID +NAMESPACE +MATCHED +PROPERTIES$/)
  expect(out.slice(1).sort()).toEqual([
    expect.stringMatching(/^machine +db-1 +pool +_id,hostname +hostname=db-1 os=linux$/),
    expect.stringMatching(/^machine +db-2 /),
  ])
  const regex = ['search', '^web-[0-9]$', '--mode', 'regex', '--key', 'hostname', '--json']
  const { text } = await r.run([...regex, '--type', 'machine', '--ns', '/'])
  expect(JSON.parse(text)).toMatchObject({ hits: [{ id: 'web-1' }], more: false })
})

test('exits with 0 if nothing matches', async () => {
  await using r = await withMachines()
  expect(await r.run(['search', 'none'])).toMatchObject({ code: 0, out: [expect.any(String)] })
})

test('reports that there are more results than the limit', async () => {
  await using r = await withMachines()
  const { out, err } = await r.run(['search', 'linux', '--key', 'os', '--limit', '2'])
  expect([out.length, err]).toEqual([
    3,
    ['There are more than 2 results; raise --limit to see them.'],
  ])
})

test('exits with 3 if the namespace does not exist, and with 2 if the pattern is invalid', async () => {
  await using r = await withMachines()
  expect((await r.run(['search', 'a', '--ns', 'none'])).code).toBe(3)
  expect((await r.run(['search', '(', '--mode', 'regex'])).code).toBe(2)
  expect((await run(['search', 'a', '--mode', 'glob'])).code).toBe(2)
})

test('finds the resources that fulfil all conditions', async () => {
  await using r = await withMachines()
  await r.run(['resource', 'add', 'rack', 'a!=b=c=d', 'os=linux', '--ns', 'pool', '--id', 'r1'])
  const found = async (...args: string[]) => {
    const { text } = await r.run(['search', ...args, '--json'])
    const { hits } = JSON.parse(text) as { hits: { id: string; matched: string[] }[] }
    return hits.map(({ id, matched }) => `${id} ${matched.join()}`).sort()
  }
  expect(await found('--where', 'os=linux', '--where', 'hostname^=db-')).toEqual([
    'db-1 os,hostname',
    'db-2 os,hostname',
  ])
  expect(await found('linux', '--where', '_id*=-1', '--where', '~=^w')).toEqual([
    'web-1 os,_id,hostname',
  ])
  expect(await found('--where', 'a\\!=b=c=d')).toEqual(['r1 a!'])
  for (const args of [[], ['--where', 'os!=linux'], ['--where', 'os=linux', '--key', 'os']]) {
    expect((await r.run(['search', ...args])).code).toBe(2)
  }
  const many = Array.from({ length: 17 }, () => '--where=os=linux')
  expect((await r.run(['search', ...many])).err[0]).toContain('search conditions')
})
