import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { accessText, as } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'
import { refusal, standIn } from '../../testing/stand-in.ts'

/** A registry in which a client of Consul holds `db/leader`. */
async function setUp() {
  const r = await openRegistry({ fronts: ['consul'] })
  const body = { Name: 'patroni', Node: 'db-1', TTL: '15s' }
  const id = String((await r.t.ask('PUT /v1/session/create', { body })).body['ID'])
  await r.run(['kv', 'retention', 'set', 'db/'])
  await r.t.ask(`PUT /v1/kv/db/leader?acquire=${id}`, { body: 'db-1' })
  await r.run(['kv', 'put', 'db/lead', 'free'])
  const rows = async (line: string) =>
    (await r.run(line.split(' '))).out.map((row) => row.replaceAll(/ +/g, ' '))
  return {
    ...r,
    id,
    rows,
    held: `The session ${id} "patroni" on "db-1" holds the key "db/leader".`,
  }
}

test('lists, shows and ends a session', async () => {
  await using r = await setUp()
  expect(await r.rows('session list')).toEqual([
    'ID NAME NODE OWNER TTL BEHAVIOR KEYS',
    `${r.id} patroni db-1 - 15 s release db/leader`,
  ])
  expect(await r.rows(`session get ${r.id}`)).toEqual([
    `The session ${r.id} "patroni" on "db-1" has a ttl of 15 s, and ends in 30 s unless it is renewed.`,
    'When the session ends, it releases its keys, with a lock delay of 15 s.',
    'db/leader',
  ])
  expect(await r.rows(`session end ${r.id}`)).toEqual([`Ended session ${r.id}.`])
  expect((await r.run(['session', 'end', r.id])).code).toBe(3)
  expect(await r.rows('locks')).toEqual(['NAME OWNER TOKEN LEASE REQUESTED WAITING'])
})

test('no list of leases, locks or keys hides a held key', async () => {
  await using r = await setUp()
  const { text: lease } = await r.run(['lease', 'grant', '--ttl', '5s', '--name', 'job'])
  expect((await r.rows('holders')).slice(1)).toEqual([
    `lease ${lease} job - 5 s -`,
    `session ${r.id} patroni - 15 s db/leader`,
  ])
  expect((await r.rows('locks'))[1]).toBe(`db/leader patroni - - - - ${r.id}`)
  expect((await r.run(['locks', '--json'])).text).toContain('"locks":[],"keys":[{"key":"db/leader"')
  expect((await r.run(['lease', 'list'])).err).toEqual([
    expect.stringContaining('rollcall holders'),
  ])
  expect((await r.rows('kv list'))[2]).toMatch(new RegExp(`^db/leader .* - ${r.id} patroni$`))
  expect((await r.run(['kv', 'get', 'db/leader'])).err).toEqual([r.held])
  expect(JSON.parse((await r.run(['kv', 'get', 'db/leader', '--json'])).text)).toMatchObject({
    session: { id: r.id, name: 'patroni', node: 'db-1' },
  })
})

const ELSE = { put: { key: 'other', value: 'x' } }
const importOf = (key: string): object => [
  { key, value: 'eA==' },
  { key: 'other', value: '' },
]

test.each<[string, string, ((key: string) => object)?]>([
  ['kv put KEY x', 'stays locked'],
  ['kv delete KEY', 'releases the lock'],
  ['kv import', 'stays locked', importOf],
  ['txn', 'stays locked', (key) => ({ then: [ELSE, { put: { key, value: 'x' } }] })],
  ['txn', 'releases the lock', (key) => ({ then: [{ delete: { key } }] })],
])('%s warns only of a held key: %s', async (line, warning, inputOf) => {
  await using r = await setUp()
  const write = (key: string) =>
    r.run(line.replace('KEY', key).split(' '), { input: JSON.stringify(inputOf?.(key) ?? '') })
  expect(await write('db/lead')).toMatchObject({ code: 0, err: [] })
  const { code, err } = await write('db/leader')
  expect([code, err]).toEqual([0, [expect.stringContaining(r.held)]])
  expect(err[0]).toContain(warning)
})

test('a rollback and a delete of a folder warn too', async () => {
  await using r = await setUp()
  for (const key of ['db/lead', 'db/leader']) await r.run(['kv', 'put', key, 'x'])
  expect(await r.run(['kv', 'rollback', 'db/lead'])).toMatchObject({ code: 0, err: [] })
  for (const line of ['kv rollback db/leader', 'kv delete --prefix db/']) {
    const { code, err } = await r.run(line.split(' '))
    expect([code, err]).toEqual([0, [expect.stringContaining(r.held)]])
  }
})

test('with an older node, the other commands work, and the new ones say what to do', async () => {
  await using old = await standIn(({ path }) =>
    /holders|held-keys/.test(path)
      ? refusal(404, 'route_not_found')
      : { status: 200, body: { locks: [], leases: [], next: null } },
  )
  const ask = (line: string) => run([...line.split(' '), '--server', old.url])
  for (const line of ['lease list', 'kv put a b']) {
    expect(await ask(line)).toMatchObject({ code: 0, err: [] })
  }
  expect(await ask('locks')).toMatchObject({ code: 0, err: [expect.stringContaining('omits')] })
  expect(await ask('session list')).toMatchObject({
    code: 1,
    err: [expect.stringContaining('Upgrade')],
  })
})

test('a team sees its locks with only one of the rights for keys and coordination', async () => {
  const rule = (area: 'keys' | 'coordination') => [{ area, prefix: 'db/', may: 'write' } as const]
  await using r = await openRegistry({
    fronts: ['consul'],
    access: accessText({ keys: rule('keys'), locks: rule('coordination') }),
  })
  const id = String((await r.t.ask('PUT /v1/session/create', as('keys'))).body['ID'])
  await r.t.ask(`PUT /v1/kv/db/leader?acquire=${id}`, as('keys'))
  const locksOf = (token: string) => r.run(['locks', '--json', '--token', token])
  expect((await locksOf('keys')).text).toContain('"key":"db/leader"')
  expect((await locksOf('locks')).text).toBe('{"locks":[]}')
})

test('counts holders by owner, and ends several by their ids or their owner', async () => {
  const rules = [{ area: 'keys', prefix: '', may: 'write' }] as const
  await using r = await openRegistry({
    fronts: ['consul'],
    access: accessText({ pay: rules, hr: rules, ops: [{ ...rules[0], area: 'operator' }] }),
  })
  const turn = () => r.t.catalog.clock.advance(1).then(() => undefined)
  // Concurrent ends share a read, which waits for the clock of the catalog.
  const ask = (line: string, token = 'ops') => {
    const running = r.run([...line.split(' '), '--token', token])
    return until('the command has ended', () => Promise.race([running, turn()]), { everyMs: 1 })
  }
  const rows = async (line: string) =>
    (await ask(line)).out.map((row) => row.replaceAll(/ +/g, ' '))
  const ids: string[] = []
  for (const who of ['hr', 'hr', 'pay', 'pay', 'pay'])
    ids.push(String((await r.t.ask('PUT /v1/session/create', as(who))).body['ID']))
  await ask('lease grant --ttl 1m', 'pay')
  expect(await rows('holders --count')).toEqual([
    'OWNER KIND COUNT',
    'pay session 3',
    'hr session 2',
    'pay lease 1',
  ])
  expect(await rows('session list --owner hr')).toHaveLength(3)

  expect(await ask(`session end ${ids[0]} unknown ${ids[1]}`)).toMatchObject({
    code: 3,
    out: [`Ended session ${ids[0]}.`, `Ended session ${ids[1]}.`],
  })
  expect(await rows('session end --owner pay')).toEqual(['Ended 3 sessions of pay.'])
  expect(await rows('lease revoke --owner pay')).toEqual(['Ended 1 lease of pay.'])
  expect(await rows('holders --count')).toEqual(['OWNER KIND COUNT'])
  for (const line of ['session end', 'lease revoke 1 --owner pay'])
    expect((await ask(line)).code).toBe(2)
})
