import { expect, test } from 'vitest'
import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { openRegistryWithOutput } from '../../testing/script-output.ts'

const STAY = 'setInterval(() => {}, 1000);'

/** A group whose coordinator runs while a test waits. */
async function setUp(shards: readonly { id: string; payload?: string }[]) {
  const s = await openRegistryWithOutput()
  const coordinator = start(s.t.coordinator)
  expect((await s.t.api('PUT /groups/g', { body: { source: { shards } } })).status).toBe(201)
  const untilTrue = (what: string, isTrue: () => Promise<boolean> | boolean) =>
    until(what, async () => {
      await s.t.catalog.clock.advance(100)
      return (await isTrue()) || undefined
    })
  return {
    ...s,
    untilTrue,
    work: (...words: string[]) => s.begin(['work', 'g', '--ttl', '10m', ...words]),
    untilSaid: (text: RegExp) => untilTrue(String(text), async () => text.test(await s.output())),
    async [Symbol.asyncDispose]() {
      await coordinator[Symbol.asyncDispose]()
      await s[Symbol.asyncDispose]()
    },
  }
}

test('replaces each placeholder once', async () => {
  await using s = await setUp([{ id: 'a', payload: '{shard}$&' }])
  const worker = s.work(...s.script(`say(process.argv[1]); ${STAY}`), '{payload}/{shard}')
  await s.untilSaid(/;/)
  expect(await s.output()).toBe('{shard}$&/a;')
  worker.signal('SIGINT')
  expect(await worker.code).toBe(130)
})

test('a shard that fails is repeated, and harms no other', async () => {
  await using s = await setUp([
    { id: 'good', payload: '' },
    { id: 'bad', payload: '' },
    { id: 'unstartable', payload: 'a\0b' },
  ])
  const body = `say(process.argv[1]); if (process.argv[1] === 'bad') process.exit(127); ${STAY}`
  const worker = s.work(...s.script(body), '{shard}')
  await s.untilSaid(/^(?=.*good).*bad.*bad/)
  expect((await s.output()).match(/good/g)).toHaveLength(1)
  expect(worker.err.join('\n')).toMatch(/^(?=.*ended with 127)(?=.*cannot be started)/s)
  worker.signal('SIGTERM')
  expect(await worker.code).toBe(143)
})

test('exits if its program does not exist', async () => {
  await using s = await setUp([{ id: 'a' }, { id: 'b' }])
  const worker = s.work('--', '/none/such', '{shard}')
  await s.untilTrue('it complains', () => worker.err.length > 0)
  expect([await worker.code, worker.err]).toEqual([127, [expect.stringContaining('not found')]])
})

test('the next run finds the last whole line that the command has saved while it stopped', async () => {
  await using s = await setUp([{ id: 'a' }])
  const body = `process.on('SIGTERM', () => { require('fs').writeSync(3, '1\\nzwölf\\nhalf'); process.exit() })
    say('from ' + process.env.ROLLCALL_SHARD_CHECKPOINT); ${STAY}`
  for (const said of [/^from ;$/, /^from ;from zwölf;$/]) {
    const worker = s.work(...s.script(body))
    await s.untilSaid(said)
    worker.signal('SIGTERM')
    expect([await worker.code, worker.err]).toEqual([143, []])
  }
})

test('creates an elastic group', async () => {
  await using s = await openRegistryWithOutput()
  const worker = s.begin(
    'work g --count 4 --shards-per-member 2 --max-members 3 -- true'.split(' '),
  )
  const settings = await until(
    'it exists',
    async () => (await s.t.api('GET /groups/g')).body['settings'],
  )
  worker.signal('SIGTERM')
  await worker.code
  expect(settings).toMatchObject({ elastic: { shardsPerMember: 2, min: 1, max: 3 } })
})

test('--service means the service in the env of the command', async () => {
  await using s = await openRegistryWithOutput()
  const source = async () =>
    ((await s.t.api('GET /groups/g')).body['settings'] as { source: object } | undefined)?.source
  const worker = s.begin('work g --service orders --env staging -- true'.split(' '))
  expect(await until('it exists', source)).toEqual({ service: 'orders', env: 'staging' })
  worker.signal('SIGTERM')
  await worker.code
  expect(worker.err).toEqual([])

  const env = { ROLLCALL_ENV: 'test' }
  const kept = await s.run('group set g --grace 1s --env test'.split(' '))
  expect([kept.text, kept.err]).toEqual([
    expect.stringContaining('--service orders --env staging,'),
    [expect.stringMatching(/^--env has no effect without --service/)],
  ])
  await s.run('group set g --service web'.split(' '), { env })
  expect(await source()).toEqual({ service: 'web', env: 'test' })
})
