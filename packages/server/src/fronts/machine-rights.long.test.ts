import { expect, test } from 'vitest'
import { accessText, as, setUpApp } from '../testing/index.ts'
import {
  addTeams,
  matchCalls,
  rowCalls,
  sendMachineCall,
  teamRules,
} from '../testing/routes/machine-calls.ts'

const write = (area: 'services' | 'namespaces', prefix: string) =>
  ({ area, prefix, may: 'write' }) as const
const access = accessText({
  pay: teamRules('pay'),
  blind: [write('namespaces', 'pay')],
  pooling: [write('namespaces', 'pay'), write('namespaces', 'pool')],
  reporting: [write('namespaces', 'pay'), write('services', '')],
  naming: [...teamRules('pay'), write('services', 'infra.machine')],
  agent: [write('services', '')],
  admin: [write('namespaces', '')],
})
const ROWS = '/resources/machine'

async function setUp() {
  const t = await setUpApp({ fronts: 'all', access })
  const { catalog } = t.catalog
  await addTeams(catalog)
  return {
    ...t,
    namespaces: catalog.namespaces,
    resources: catalog.resources,
    machines: catalog.machines,
    harness: t.catalog,
    t,
    add: (who: string, hostname: string) =>
      t.api(`POST ${ROWS}?ns=pay/b`, { ...as(who), body: { properties: { hostname } } }),
    setMatch: (who: string, match: string) =>
      t.api('PATCH /namespaces/pay/b', { ...as(who), body: { match } }),
  }
}

const callsFor = (hostname: string, from: string, id: string) =>
  rowCalls({ hostname, name: 'b', from, id })

/** A restore skips what the others refuse. */
const refusing = (calls: object) => Object.keys(calls).filter((way) => way !== 'restore')

test.each(refusing(callsFor('', '', '')))('%s gives a team only its own machines', async (way) => {
  await using s = await setUp()
  const send = (calls: ReturnType<typeof callsFor>) =>
    sendMachineCall(s.t, calls[way] ?? expect.unreachable())
  const { revision } = s.harness.catalog.status()
  expect((await send(callsFor('hr-1', 'hr/db', 'ledger'))).status).toBe(403)
  expect(s.namespaces.changesSince('', revision)).toEqual([])
  expect((await send(callsFor('pay-2', 'pay/a', 'own'))).status).toBeLessThan(300)
})

test.each(refusing(matchCalls('')))(
  '%s gives a team only a rule for its own names',
  async (way) => {
    await using s = await setUp()
    const send = (match: string) =>
      sendMachineCall(s.t, matchCalls(match)[way] ?? expect.unreachable())
    const { revision } = s.harness.catalog.status()
    expect((await send('.*')).status).toBe(403)
    expect(s.namespaces.changesSince('', revision)).toEqual([])
    expect((await send('^pay-(web|db)-[0-9]+$')).status).toBeLessThan(300)
  },
)

test.each([
  ['pay', 'ledger_example_org', 403],
  ['pay', 'hr-9', 403],
  ['pay', 'spare-1', 403],
  ['pay', 'spare-9', 403],
  ['pay', 'hr-both', 201],
  ['pay', 'HR-both', 403],
  ['pay', 'web-1', 201],
  ['pay', 'pay-pooled', 201],
  ['blind', 'pay-2', 403],
  ['reporting', 'spare-9', 403],
  ['pooling', 'spare-1', 201],
  ['pooling', 'spare-9', 201],
  ['pooling', 'HR.9', 403],
  ['admin', 'hr-1', 201],
])('%s adds %s: %i', async (who, hostname, status) => {
  await using s = await setUp()
  await s.namespaces.change('pay/a', { match: '^web-' })
  await s.machines.register('pay-pooled', {})
  expect((await s.add(who, hostname)).status).toBe(status)
})

test.each([
  ['pay', '^pay', 403],
  ['pay', '^pay-?', 403],
  ['pay', '^web-db-', 200],
  ['pay', '^pay-roll-', 403],
  ['pooling', '^spare-', 200],
  ['pooling', '^h', 403],
  ['pooling', '^HR\\.x', 403],
  ['pooling', '^ledger', 403],
  ['admin', '.*', 200],
])('%s sets the rule %s: %i', async (who, match, status) => {
  await using s = await setUp()
  await s.namespaces.change('pay/a', { match: '^web-' })
  await s.namespaces.change('hr/db', { match: '^pay-roll' })
  expect((await s.setMatch(who, match)).status).toBe(status)
})

test.each([
  ['.*', 'hr-9', ['namespace', 'resource'], undefined],
  ['^pay-', 'pay-2', [], '^pay-'],
])(
  'a restore with the rule %s and the machine %s skips %j',
  async (...[match, hostname, kinds, set]) => {
    await using s = await setUp()
    const { body } = await sendMachineCall(s.t, {
      line: 'POST /registry/v1/restore?ns=pay',
      backup: { match, hostname },
    })
    const { changes } = body['subtree'] as { changes: { action: string; kind: string }[] }
    expect(changes.filter(({ action }) => action === 'skipped').map(({ kind }) => kind)).toEqual(
      kinds,
    )
    expect(s.namespaces.get('pay/a').match).toBe(set)
    expect(s.machines.find(hostname)).toHaveLength(set ? 1 : 0)
  },
)

test('a team keeps a rule that an operator has set', async () => {
  await using s = await setUp()
  await s.namespaces.change('pay/b', { match: 'web' })
  expect((await s.setMatch('pay', 'web')).status).toBe(200)
})

test('a refusal and a preview do not tell who has a hostname, or whether it exists', async () => {
  await using s = await setUp()
  const texts = new Set<string>()
  for (const hostname of ['hr-1', 'hr-9', 'spare-1', 'spare-9']) {
    texts.add((await s.add('blind', hostname)).text.replaceAll(hostname, 'NAME'))
  }
  expect([...texts]).toEqual([expect.stringContaining('ask an operator')])
  const ops = ['pay-2', 'hr-1'].map((hostname) => ({
    add: { ns: 'pay/b', properties: { hostname } },
  }))
  const { body } = await s.api(`POST ${ROWS}/check`, { ...as('pay'), body: { ops } })
  expect(body).toMatchObject({ problems: [{ index: 1, code: 'forbidden' }] })
})

test('a new leaf gets no machine of others from a template', async () => {
  await using s = await setUp()
  await s.resources.add(
    { type: 'machine', ns: 'pay', template: true },
    { properties: { hostname: 'hr-1' } },
  )
  const { status } = await s.api('POST /namespaces/pay', {
    ...as('pay'),
    body: { name: 'c', kind: 'leaf' },
  })
  expect(status).toBe(403)
})

test.each([
  ['reporting', 'pay-1', 'hr-1', 403],
  ['reporting', 'pay-1', 'hr-9', 403],
  ['reporting', 'pay-1', 'HR.9', 403],
  ['reporting', 'pay-1', 'spare-1', 403],
  ['reporting', 'hr-1', 'pay-2', 403],
  ['reporting', 'pay-1', 'pay-2', 403],
  ['naming', 'pay-1', 'pay-2', 200],
  ['reporting', 'spare-1', 'spare-2', 200],
  ['agent', 'hr-1', 'pay-2', 200],
])('%s reports the rename of %s to %s: %i', async (...[who, oldhostname, newhostname, status]) => {
  await using s = await setUp()
  const body = { oldhostname, newhostname }
  expect((await s.ask('POST /api/v1/agent/report', { ...as(who), body })).status).toBe(status)
})

test('a team that shares a machine cannot keep its rules from the agent', async () => {
  await using s = await setUp()
  const many = Array.from({ length: 256 }, () => ({ properties: { match: '{}' } }))
  await s.resources.replace({ type: 'agent-rule', ns: 'pay/a' }, many)
  const { body } = await s.api('GET /agent-rules?hostname=hr-both', as('agent'))
  expect(body).toMatchObject({ guests: ['pay/a'], rules: [{ ns: 'hr/web' }] })
})

test('each team gets the address of its own row, also without a rule', async () => {
  await using s = await setUp()
  const properties = { hostname: 'Ledger.example.org', ip: '10.0.1.4' }
  await s.resources.add({ type: 'machine', ns: 'pay/b' }, { properties })
  const { body } = await s.api(
    'GET /prometheus/targets?kind=machines&port=1&prefix=Ledger',
    as('pay'),
  )
  expect(body).toMatchObject([{ targets: ['10.0.1.4:1'] }])
})

test.each([
  ['a row', 'a row in another spelling'],
  ['a row', 'a rule'],
  ['a rule', 'a rule'],
])('refuses %s if the view lacks %s that another node has written', async (own, foreign) => {
  await using s = await setUp()
  await using other = await s.harness.another('n2')
  const { resources, namespaces } = other.catalog
  s.harness.engine.pauseWatches()
  const first =
    foreign === 'a rule'
      ? namespaces.change('hr/db', { match: '^pay-2' })
      : resources.add({ type: 'machine', ns: 'hr/db' }, { properties: { hostname: 'PAY.2' } })
  await s.harness.clock.advance(0)
  const hosts = { mayWrite: (path: string) => path.startsWith('pay'), ownsNames: () => true }
  const second =
    own === 'a rule'
      ? s.namespaces.change('pay/b', { match: '^pay-' }, { hosts })
      : s.resources.add(
          { type: 'machine', ns: 'pay/b' },
          { properties: { hostname: 'pay_2' } },
          { hosts },
        )
  const ends = Promise.allSettled([first, second])
  await s.harness.clock.advance(0)
  s.harness.engine.resumeWatches()
  expect(await ends).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'forbidden' } }])
})
