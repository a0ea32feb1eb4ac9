import { expect, test } from 'vitest'
import { sizeOfKey } from '../../catalog/index.ts'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import { bytesOf, type TestNode } from '../testing/set-up.ts'

const VALUE = bytesOf('v')
const ttlMs = 60_000
const NEW_LEASE = { writes: 1, leases: 1, memory: 'leases' } as const

/** Leases serve keys and coordination, and an operator manages all. */
const instead = ['coordination', 'operator'] as const
const WRITER = { needs: 'write keys any', instead, as: 'write keys pay/' } as const
const READER = { needs: 'read keys any', instead, as: 'read keys pay/' } as const

async function scene(t: TestNode): Promise<Cases> {
  return { ...(await nativeLeases(t)), ...(await keyedLeases(t)), ...(await holders(t)) }
}

/** `own` has the keys `pay/a` and `db/a`, and the lock `pay-lock`. */
async function nativeLeases({ planes: { catalog } }: TestNode): Promise<Cases> {
  const { id: own } = await catalog.leases.grant({ ttlMs, name: 'l-own', owner: 'team' })
  const { id: foreign } = await catalog.leases.grant({ ttlMs, name: 'l-other', owner: 'other' })
  for (const key of ['pay/a', 'db/a']) await catalog.kv.put(key, VALUE, { lease: own })
  await catalog.locks.enter({ name: 'pay-lock', candidate: 'c', lease: own, value: VALUE })
  const { id: raftd } = await catalog.keyedLeases.grant({ ttlMs, name: 'pub/a', owner: 'other' })
  await catalog.keyedLeases.keepAlive(raftd, { key: 'entry', value: VALUE })
  const revoked = (id: number) =>
    ({ args: [id], audit: [{ id: `${id}` }], cost: 'removal' }) as const
  const list = [{ namePrefix: 'l-', limit: 9 }] as const
  return {
    'catalog.leases.grant': [
      {
        ...WRITER,
        args: [{ ttlMs, name: 'job' }],
        audit: [{ name: 'job', id: expect.stringMatching(/^\d+$/) }],
        cost: NEW_LEASE,
      },
      { args: [{ ttlMs }], as: 'write operator', lacks: WRITER.needs },
    ],
    'catalog.leases.keepAlive': [
      {
        ...WRITER,
        args: [[own, foreign]],
        returns: { renewed: [{ id: own }], missing: [foreign] },
      },
      { args: [[own]], as: 'write coordination pay', returns: { missing: [] } },
      // An operator may end the lease of another principal, but not keep it alive.
      { args: [[foreign]], as: ['write operator', 'write keys'], returns: { missing: [foreign] } },
    ],
    'catalog.leases.revoke': [
      { ...WRITER, ...revoked(foreign), fails: 'lease_not_found' },
      { ...revoked(raftd), as: ['write keys pay/', 'read keys pub/'], fails: 'lease_not_found' },
      { ...revoked(foreign), as: ['read operator', 'write keys'], fails: 'lease_not_found' },
      { ...WRITER, ...revoked(own) },
      { ...revoked(foreign), as: 'write operator' },
    ],
    'catalog.leases.get': [
      { ...READER, args: [own], returns: { keys: ['pay/a'] } },
      { ...READER, args: [foreign], fails: 'lease_not_found' },
      { args: [foreign], as: 'read operator', returns: { id: foreign } },
      {
        args: [foreign],
        as: ['read keys', 'read operator', 'none operator b'],
        fails: 'lease_not_found',
      },
      // The entries of raftd's leases are no keys; the right for its name covers them.
      { args: [raftd], as: 'read keys pub/', returns: { keys: ['entry'] } },
    ],
    'catalog.leases.list': [
      { ...READER, args: list, returns: { leases: [{ id: own }] } },
      { args: list, as: 'read operator', returns: { leases: [{ id: foreign }, { id: own }] } },
    ],
  }
}

async function keyedLeases({ planes: { catalog } }: TestNode): Promise<Cases> {
  const grant = async (name: string, owner: string) => {
    const { id } = await catalog.keyedLeases.grant({ ttlMs, name, owner })
    await catalog.keyedLeases.keepAlive(id, { key: 'k', value: VALUE })
    return id
  }
  const [own, foreign] = [await grant('pay/own', 'team'), await grant('pay/other', 'other')]
  const hidden = await grant('db/own', 'team')
  const entry = (key: string) => ({ key, value: VALUE })
  const heartbeat = { needs: 'write keys any', as: 'write keys pay/' } as const
  const missing = { as: 'write keys pay/', fails: 'lease_not_found' } as const
  const revoked = (id: number) =>
    ({ args: [id], audit: [{ id: `${id}` }], cost: 'removal' }) as const
  return {
    'catalog.keyedLeases.grant': {
      args: [{ ttlMs, name: 'pay/new' }],
      needs: 'write keys pay/new',
      audit: [{ name: 'pay/new', id: expect.stringMatching(/^\d+$/) }],
      cost: NEW_LEASE,
    },
    'catalog.keyedLeases.keepAlive': [
      { ...heartbeat, args: [own, entry('k')] },
      { ...missing, args: [foreign, entry('k')] },
      { ...missing, args: [hidden, entry('k')], as: ['write keys pay/', 'read keys db/'] },
      {
        ...heartbeat,
        args: [own, entry('new')],
        audit: [{ name: 'new', id: `${own}` }],
        cost: { writes: 1, keyBytes: sizeOfKey('new', VALUE), memory: 'data' },
      },
    ],
    'catalog.keyedLeases.refreshAll': [
      { ...heartbeat, args: [own] },
      { ...missing, args: [foreign] },
    ],
    'catalog.keyedLeases.revoke': [
      { ...missing, ...revoked(foreign) },
      { ...WRITER, ...revoked(own) },
    ],
    'catalog.keyedLeases.get': [
      { ...READER, args: [foreign], returns: { name: 'pay/other' } },
      { ...missing, args: [hidden] },
    ],
    'catalog.keyedLeases.find': {
      args: [{ namePrefix: 'pay/', key: 'k', match: 'exact' }],
      needs: 'read keys any pay/',
      as: 'read keys pay/ot',
      returns: [[{ lease: { id: foreign } }], []],
    },
  }
}

async function holders({ planes: { catalog } }: TestNode): Promise<Cases> {
  const lock = async (principal: string, ...keys: string[]) => {
    const request = { ttlMs, note: '', atEnd: 'release', lockDelayMs: 0 } as const
    const { id: session } = await catalog.sessions.create(request, { principal })
    const content = { kind: 'acquire', session, value: VALUE, flags: '0' } as const
    await catalog.marked.apply(keys.map((key) => ({ ...content, key })))
    return session
  }
  const [own, foreign] = [await lock('team', 'pay/own', 'db/own'), await lock('other', 'pay/other')]
  const list = [{ namePrefix: 'l-', limit: 9 }] as const
  const ended = { cost: 'removal', args: [{ owner: 'other', kind: 'session' }] } as const
  return {
    'catalog.holders.list': [
      { ...READER, args: list, returns: { items: [{ holds: [{ kind: 'key', name: 'pay/a' }] }] } },
      {
        args: list,
        as: 'read coordination pay',
        returns: { items: [{ holds: [{ kind: 'lock', name: 'pay-lock' }] }] },
      },
    ],
    'catalog.holders.keys': {
      ...READER,
      args: [{ prefix: '', limit: 9 }],
      // Of the session of another principal, a reader of its key learns only the id.
      returns: {
        items: [
          { session: expect.not.objectContaining({ owner: 'other' }) },
          { key: 'pay/own', session: { owner: 'team' } },
        ],
      },
    },
    'catalog.holders.session': [
      { ...READER, args: [own], returns: { holds: [{ name: 'pay/own' }] } },
      { ...READER, args: [foreign], fails: 'session_not_found' },
    ],
    'catalog.holders.end': [
      { ...WRITER, ...ended, returns: { items: [] } },
      {
        args: ended.args,
        as: 'read operator',
        lacks: WRITER.needs,
        audit: [{ name: 'other', type: 'session', needs: 'keys:write' }],
      },
      { ...ended, as: 'write operator', audit: [{ name: 'other', type: 'session', id: foreign }] },
    ],
  }
}

test.for(rowsAbout('leases'))('%s needs, shows, costs and logs what its cases say', async (row) => {
  expect(await runCases(row, scene)).toBeGreaterThan(0)
})
