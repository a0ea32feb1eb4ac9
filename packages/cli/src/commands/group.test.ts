import { expect, test } from 'vitest'
import { openRegistry } from '../testing/registry.ts'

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
    '3 without an owner: the group has no active member.',
    '',
    expect.stringMatching(/^SHARD +OWNER +TOKEN +PAYLOAD$/),
    ...['0', '1', '2'].map((id): unknown =>
      expect.stringMatching(new RegExp(`^${id} +- \\(the group has no active member\\) +- +-$`)),
    ),
  ])

  const { text: lease } = await s.run(['lease', 'grant', '--ttl', '60s'])
  const body = { lease: Number(lease), labels: { site: 'a' } }
  expect((await s.t.api('PUT /groups/g/members/w1', { body })).status).toBe(201)
  expect(await lines('drain', 'g', 'w1')).toEqual(['w1 is draining.'])
  expect(await lines('get', 'g')).toContainEqual(
    expect.stringMatching(/^w1 +draining +0 +0 +1 +1000 +site=a$/),
  )
  expect(await lines('list')).toEqual([
    expect.stringMatching(/^NAME +MEMBERS +WANTED +SHARDS +UNASSIGNED$/),
    expect.stringMatching(/^g +1 +- +3 +3$/),
  ])

  const refused = await s.run(['group', 'delete', 'g'])
  expect([refused.code, refused.err]).toEqual([1, [expect.stringContaining('has 1 members')]])
  expect(await lines('delete', 'g', '--force')).toEqual(['Deleted group g.'])
  const unknown = await s.run(['group', 'get', 'g'])
  expect([unknown.code, unknown.err]).toEqual([3, [expect.stringContaining('rollcall group put')]])
})

test('needs exactly one source of shards', async () => {
  await using s = await openRegistry()
  for (const [options, message] of [
    [[], 'Say what the shards are'],
    [['--count', '3', '--service', 'web'], 'Use only one of'],
  ] as const) {
    const { code, err } = await s.run(['group', 'put', 'g', ...options])
    expect([code, err]).toEqual([2, [expect.stringContaining(message)]])
  }
})
