import { expect, test } from 'vitest'
import { sizeOfKey, type KeyStep } from '../../catalog/index.ts'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import { bytesOf, setUpNode, type TestNode } from '../testing/set-up.ts'

const SESSION = { ttlMs: 60_000, note: '', atEnd: 'release', lockDelayMs: 0 } as const
const content = (text: string) => ({ value: bytesOf(text), flags: '0' })

/** A session has the rights of a lease. */
const instead = ['coordination', 'operator'] as const
const WRITER = { needs: 'write keys any', instead, as: 'write keys pay/' } as const
const READER = { needs: 'read keys any', instead, as: 'read keys pay/' } as const
const READ_BELOW = { needs: 'read keys any pay/', as: 'read keys pay/a' } as const

/** The session `own` holds `pay/lock`. `pay/a` and `pay/b` are free. */
async function scene({ planes: { catalog } }: TestNode): Promise<Cases> {
  const { id: own } = await catalog.sessions.create(SESSION, { principal: 'team' })
  const { id: foreign } = await catalog.sessions.create(SESSION, { principal: 'other' })
  const { revision } = await catalog.kv.put('pay/a', bytesOf('v'))
  await catalog.kv.put('pay/b', bytesOf('v'))
  await catalog.marked.apply([{ kind: 'acquire', key: 'pay/lock', session: own, ...content('v') }])
  return {
    'catalog.marked.apply': steps(own, foreign),
    'catalog.marked.put': {
      args: ['pay/a', content('vv')],
      needs: 'write keys pay/a',
      isSigned: true,
      audit: [{ name: 'pay/a' }],
      cost: { writes: 1, keyBytes: 1, memory: 'data' },
    },
    'catalog.marked.agree': { ...READER, args: [] },
    'catalog.marked.get': { args: ['pay/a'], needs: 'read keys pay/a' },
    'catalog.marked.changedAt': { args: ['pay/a'], needs: 'read keys pay/a' },
    'catalog.marked.list': { ...READ_BELOW, args: ['pay/'], returns: [{ key: 'pay/a' }] },
    'catalog.marked.names': { ...READ_BELOW, args: ['pay/', ''], returns: ['pay/a'] },
    'catalog.marked.changedBelow': { ...READ_BELOW, args: ['pay/'], returns: revision },
    'catalog.marked.watchedFor': [
      { ...READ_BELOW, args: ['pay/'], returns: 'pay/' },
      // The nearest key, `pay/lock`, is hidden.
      { args: ['pay/lost'], as: ['read keys pay/', 'none keys pay/lock'], returns: 'pay/' },
    ],
    'catalog.sessions.create': {
      ...WRITER,
      args: [SESSION],
      isSigned: true,
      audit: [{ id: expect.any(String) }],
      cost: { writes: 1, sessions: 1, memory: 'leases' },
    },
    'catalog.sessions.renew': [
      { ...WRITER, args: [own], returns: { id: own } },
      { ...WRITER, args: [foreign], returns: undefined },
    ],
    'catalog.sessions.destroy': [
      { ...WRITER, args: [foreign], returns: false, cost: 'removal' },
      { ...WRITER, args: [own], audit: [{ id: own }], cost: 'removal' },
      { args: [foreign], as: 'write operator', audit: [{ id: foreign }], cost: 'removal' },
    ],
    'catalog.sessions.get': [
      { ...READER, args: [own], returns: { id: own } },
      { ...READER, args: [foreign], returns: undefined },
    ],
    'catalog.sessions.list': { ...READER, args: [], returns: [{ id: own }] },
    'catalog.sessions.changedAt': { ...READER, args: [] },
    'catalog.sessions.subscribe': { ...READER, args: [() => {}] },
  }
}

function steps(own: string, foreign: string): NonNullable<Cases['catalog.marked.apply']> {
  /** One step that writes, with the right for its key. */
  const writing = (step: KeyStep) =>
    ({
      args: [[step]],
      needs: `write keys ${step.key}`,
      isSigned: true,
      audit: [{ name: step.key, action: step.kind }],
    }) as const
  const acquire = (key: string, text: string, session = own) =>
    writing({ kind: 'acquire', key, session, ...content(text) })
  const long = (length: number) => 'v'.repeat(length)
  const sizeOf = (text: string) => sizeOfKey('pay/n', bytesOf(text))
  return [
    { args: [[]], needs: 'read keys any', as: 'read keys pay/', isSigned: true },
    { args: [[{ kind: 'get', key: 'pay/a' }]], needs: 'read keys pay/a', isSigned: true },
    {
      ...READ_BELOW,
      args: [[{ kind: 'list', key: 'pay/' }]],
      isSigned: true,
    },
    // The session of another principal does not exist for the caller.
    {
      ...acquire('pay/lock', 'v', foreign),
      returns: { failures: [{ reason: 'session' }] },
      audit: [],
      cost: { writes: 1 },
    },
    {
      ...acquire('pay/a', 'v', foreign),
      returns: { failures: [{ reason: 'session' }] },
      audit: [],
      cost: { writes: 1 },
    },
    { ...writing({ kind: 'deletePrefix', key: 'pay/' }), needs: 'write keys all pay/' },
    writing({ kind: 'delete', key: 'pay/a' }),
    {
      ...writing({ kind: 'put', key: 'pay/a', ...content('vv') }),
      cost: { writes: 1, keyBytes: 1, memory: 'data' },
    },
    // A deletion makes room for a put, and a step that reads has no line.
    {
      args: [
        [
          { kind: 'get', key: 'pay/b' },
          { kind: 'delete', key: 'pay/a' },
          { kind: 'put', key: 'pay/n', ...content('v') },
        ],
      ],
      as: 'write keys pay/',
      isSigned: true,
      audit: [
        { name: 'pay/a', action: 'delete' },
        { name: 'pay/n', action: 'put' },
      ],
      cost: { writes: 1 },
    },
    // No limit keeps a lock held, or takes it from its holder.
    writing({ kind: 'release', key: 'pay/lock', session: own, ...content('longer') }),
    { ...acquire('pay/lock', 'v'), audit: [] },
    // A full node lets a session take over a key, unless the value is too long for a lock.
    { ...acquire('pay/lock', 'vv'), cost: { writes: 1, keyBytes: 1 } },
    { ...acquire('pay/a', long(1_024)), cost: { writes: 1, keyBytes: 1_023 } },
    { ...acquire('pay/a', long(1_025)), cost: { writes: 1, keyBytes: 1_024, memory: 'data' } },
    {
      ...acquire('pay/n', 'v'),
      args: [[{ kind: 'get', key: 'pay/a' }, ...acquire('pay/n', 'v').args[0]]],
      as: 'write keys pay/',
      cost: { writes: 1, keyBytes: sizeOf('v'), memory: 'data' },
    },
  ]
}

test.for(rowsAbout('sessions'))(
  '%s needs, shows, costs and logs what its cases say',
  async (row) => {
    expect(await runCases(row, scene)).toBeGreaterThan(0)
  },
)

test('a step that lists keys omits those that the caller may not read', async () => {
  await using t = await setUpNode()
  await scene(t)
  const { results } = await t
    .as('read keys pay/a')
    .catalog.marked.apply([{ kind: 'list', key: 'pay/' }])
  expect(results.map((keys) => [...keys].flatMap((one) => one?.key ?? []))).toEqual([['pay/a']])
})
