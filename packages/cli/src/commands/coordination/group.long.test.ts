import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('creates, shows, changes and deletes a group', async () => {
  await using s = await openRegistry()
  const lines = async (...words: string[]) => {
    const { code, out, err } = await s.run(['group', ...words])
    expect([code, err]).toEqual([0, []])
    return out
  }
  expect(await lines('put', 'g', '--count', '3')).toEqual([
    expect.stringMatching(/^Group g has 3 shards\. Start members with: rollcall work g/),
  ])
  expect(await lines('get', 'g', '--shards')).toEqual([
    'g: 3 shards, 0 members. No node assigns shards yet.',
    'Settings: --count 3',
    '3 without an owner: the group has no active member.',
    '',
    expect.stringMatching(/^SHARD +OWNER +TOKEN +PAYLOAD$/),
    ...['0', '1', '2'].map((id): unknown =>
      expect.stringMatching(new RegExp(`^${id} +- \\(the group has no active member\\) +- +-$`)),
    ),
  ])

  const { text: lease } = await s.run(['lease', 'grant', '--ttl', '60s'])
  const body = { lease: Number(lease), labels: { site: 'a' } }
  const { inc } = (await s.t.api('PUT /groups/g/members/w1', { body })).body
  expect(await lines('drain', 'g', 'w1')).toEqual(['w1 is draining.'])
  expect(await lines('get', 'g')).toContainEqual(
    expect.stringMatching(/^w1 +draining +0 +0 +1 +1000 +site=a$/),
  )
  expect(await lines('list')).toEqual([
    expect.stringMatching(/^NAME +MEMBERS +WANTED +SHARDS +UNASSIGNED +FAILING$/),
    expect.stringMatching(/^g +1 +- +3 +3 +0$/),
  ])
  const failures = [{ shard: '2', error: 'The command ended with 127.' }]
  const report = { inc, sequence: 1, generation: 0, stopping: [], failing: 3, failures }
  await s.t.api('PUT /groups/g/members/w1/report', { body: report })
  expect((await lines('get', 'g')).slice(-3)).toEqual([
    expect.stringMatching(/^FAILING +MEMBER +SINCE +LAST ERROR$/),
    expect.stringMatching(/^2 +w1 +\d{4}-\S+ +The command ended with 127\.$/),
    '2 more shards fail.',
  ])

  const refused = await s.run(['group', 'delete', 'g'])
  expect([refused.code, refused.err]).toEqual([1, [expect.stringContaining('has 1 member;')]])
  expect(await lines('delete', 'g', '--force')).toEqual(['Deleted group g.'])
  const unknown = await s.run(['group', 'get', 'g'])
  expect([unknown.code, unknown.err]).toEqual([3, [expect.stringContaining('rollcall group put')]])
})

test('deletes the checkpoint of a shard', async () => {
  await using s = await openRegistry()
  await s.t.api('PUT /groups/g', {
    body: { source: { shards: [{ id: 'shop/db-1' }] }, debounceMs: 0 },
  })
  await using _coordinating = start(s.t.coordinator)
  const { text: lease } = await s.run(['lease', 'grant', '--ttl', '60s'])
  const { inc } = (await s.t.api('PUT /groups/g/members/w1', { body: { lease: Number(lease) } }))
    .body
  await s.t.catalog.clock.advance(2_000)
  const [shard] = (await s.t.api('GET /groups/g/shards')).body['shards'] as { token: number }[]
  const at = '/groups/g/shards/shop%2Fdb-1/checkpoint'
  await s.t.api(`PUT ${at}`, {
    body: { member: 'w1', inc, token: shard?.token, dataBase64: 'MQ==' },
  })
  expect((await s.t.api(`GET ${at}`)).status).toBe(200)
  const { code, out } = await s.run(['group', 'delete-checkpoint', 'g', 'shop/db-1'])
  expect([code, out]).toEqual([0, ['Shard shop/db-1 of group g has no checkpoint now.']])
  expect((await s.t.api(`GET ${at}`)).status).toBe(204)
})

test('needs exactly one source of shards', async () => {
  await using s = await openRegistry()
  for (const [options, message] of [
    [[], 'Specify the shards'],
    [['--count', '3', '--service', 'web'], 'Use only one of'],
  ] as const) {
    const { code, err } = await s.run(['group', 'put', 'g', ...options])
    expect([code, err]).toEqual([2, [expect.stringContaining(message)]])
  }
})

test('set keeps the other settings, also those of a concurrent change, and put names what it drops', async () => {
  await using s = await openRegistry()
  const elastic = { shardsPerMember: 2, min: 1, max: 5, cooldownMs: 0 }
  await s.t.api('PUT /groups/g', { body: { source: { count: 2 }, affinity: 'site', elastic } })
  const changes = [['--count', '6'], ['--grace', '30s'], ['--debounce', '500ms'], ['--no-affinity']]
  const ends = await Promise.all(changes.map((words) => s.run(['group', 'set', 'g', ...words])))
  expect(ends.map(({ code }) => code)).toEqual([0, 0, 0, 0])
  const settings = { source: { count: 6 }, graceMs: 30_000, debounceMs: 500, elastic }
  expect((await s.t.api('GET /groups/g')).body['settings']).toEqual(settings)

  const put = () => s.run(['group', 'put', 'g', '--count', '3', '--debounce', '2s'])
  expect((await put()).err).toEqual([
    expect.stringContaining(
      ': --grace 30s, --shards-per-member 2 --min-members 1 --max-members 5 --cooldown 0s. "rollcall group set"',
    ),
  ])
  expect((await put()).err).toEqual([])
  expect((await s.run(['group', 'set', 'g'])).code).toBe(2)
  expect((await s.run(['group', 'set', 'h', '--count', '1'])).code).toBe(3)
})

test('sets, changes and removes the settings for the number of members', async () => {
  await using s = await openRegistry()
  const after = async (line: string) => {
    const { code, err } = await s.run(line.split(' '))
    const { settings } = (await s.t.api('GET /groups/g')).body
    return { code, err, elastic: (settings as { elastic?: unknown }).elastic }
  }
  const first = { shardsPerMember: 2, min: 1, max: 5, cooldownMs: 300_000 }
  const put = await after('group put g --count 6 --shards-per-member 2 --max-members 5')
  expect(put).toEqual({ code: 0, err: [], elastic: first })
  const elastic = { ...first, min: 0, cooldownMs: 0 }
  expect((await after('group set g --min-members 0 --cooldown 0s')).elastic).toEqual(elastic)
  for (const [line, message] of [
    ['group set g --min-members 6', 'must not exceed --max-members 5'],
    ['group set g --shards-per-member 0', 'each at least 1'],
    ['group set g --cooldown 2d', '--cooldown must be from'],
    ['group set g --no-elastic --max-members 2', 'Use either'],
    ['group put g --count 6 --max-members 2', 'needs both'],
    ['work g --shards-per-member 2 --max-members 5 -- true', 'is for a new group'],
  ] as const) {
    expect(await after(line)).toEqual({ code: 2, err: [expect.stringContaining(message)], elastic })
  }
  expect(await after('group set g --no-elastic')).toEqual({ code: 0, err: [] })
})
