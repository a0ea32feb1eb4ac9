import { afterAll, expect, test } from 'vitest'
import type { SentinelApp, SentinelRules } from '@rollcall/protocol'
import { SentinelStandIn } from '@rollcall/runtime/testing'
import { openRegistry } from '../../testing/registry.ts'
import { run } from '../../testing/run.ts'
import { standIn } from '../../testing/stand-in.ts'

const s = await openRegistry({ fronts: ['sentinel'] })
afterAll(() => s[Symbol.asyncDispose]())

const limit = (count: number) => JSON.stringify([{ resource: 'checkout', count }])
const sentinel = (line: string, input = '') => s.run(['sentinel', ...line.split(' ')], { input })
const rulesOf = async (line: string) =>
  JSON.parse((await sentinel(`rules get ${line} --json`)).text) as SentinelRules

async function machineOf(app: string): Promise<SentinelStandIn> {
  const machine = await SentinelStandIn.open()
  machine.now = () => s.t.clock.wallMs()
  await fetch(s.url + machine.heartbeat(app))
  return machine
}

test('sets rules, compares their revision, and rolls them back', async () => {
  expect(await sentinel('rules set 订单 flow', '- resource: 1.10\n  count: 5\n')).toMatchObject({
    code: 0,
    out: [expect.stringMatching(/^Stored 1 flow rule of 订单 at revision \d+\.$/)],
    err: [expect.stringContaining('No machine of 订单 has reported')],
  })
  const first = await rulesOf('订单 flow')
  expect(first.rules).toEqual([{ resource: '1.10', count: 5 }])
  for (const options of ['', ' --json']) {
    const { text } = await sentinel(`rules get 订单 flow${options}`)
    await sentinel('rules set copy flow --if-revision 0', text)
    expect((await rulesOf('copy flow')).rules).toEqual(first.rules)
    expect((await sentinel('rules delete copy flow')).text).toMatch(/^Deleted the stored flow/)
  }

  const guarded = `rules set 订单 flow --if-revision ${first.revision}`
  expect((await sentinel(guarded, limit(6))).code).toBe(0)
  for (const line of [
    guarded,
    guarded.replace('set', 'delete'),
    guarded.replace('set', 'rollback'),
  ]) {
    expect(await sentinel(line, limit(7))).toMatchObject({
      code: 1,
      err: [expect.stringContaining('rules of "订单" are at revision')],
    })
  }
  await sentinel('rules delete 订单 flow')
  expect((await sentinel('rules history 订单 flow')).out).toEqual([
    expect.stringMatching(/^REVISION +TIME +PRINCIPAL +RULES$/),
    expect.stringMatching(/ deleted$/),
    expect.stringMatching(/ 1$/),
    expect.stringMatching(new RegExp(`^${first.revision} .* 1$`)),
  ])
  expect(await rulesOf(`订单 flow --revision ${first.revision}`)).toEqual(first)
  await sentinel('rules rollback 订单 flow')
  expect((await rulesOf('订单 flow')).rules).toMatchObject([{ count: 6 }])
  await sentinel(`rules rollback 订单 flow --to ${first.revision}`)
  expect((await rulesOf('订单 flow')).rules).toEqual(first.rules)
  expect((await sentinel('list')).out).toContainEqual(expect.stringMatching(/^订单 +0 +0 +flow$/))
})

test.each([
  ['rules get none flow', '', 3, 'No flow rules of none are stored. For the applications and'],
  ['rules get none flow --revision 1', '', 3, 'see: rollcall sentinel rules history none flow'],
  ['rules delete none flow', '', 3, 'No flow rules of none are stored.'],
  ['rules delete none flow --if-revision 0', '', 3, 'No flow rules of none are stored.'],
  ['rules history none flow', '', 3, 'have no history. For the applications and'],
  ['rules rollback none flow', '', 3, 'no earlier version; "rollcall sentinel rules history'],
  ['rules rollback none flow --to 0', '', 2, '--to must be a revision from "rollcall sentinel'],
  ['rules get none flow --revision -1', '', 2, '--revision must be a revision from'],
  ['rules rollback none flow 3', '', 2, 'To name a revision, use --to REVISION.'],
  ['rules get none', '', 2, 'It is one of flow, degrade, system, authority, param, gateway, api.'],
  ['rules list none', '', 2, 'The commands are get, set, delete, history, rollback.'],
  ['rules set none flow --file -', '', 2, 'The input is empty'],
  ['metrics none checkout', '', 2, 'To name a resource, use --resource NAME.'],
  ['metrics none --limit 201', '', 1, '--limit needs 201, but the limit'],
  ['adopt none', '', 3, 'no healthy machine; "rollcall sentinel get none"'],
  ['adopt none --machine 10.0.0.1', '', 3, 'Name one as IP:PORT'],
  ['get none', '', 3, 'no machines and no rules'],
  ['metrics none', '', 3, 'no machines and no rules'],
  ['resources none', '', 3, 'no machines and no rules'],
  ['rules set none flows', '[]', 2, 'flow, degrade, system, authority, param'],
  ['rules set none flow', '', 2, 'The input is empty'],
  ['rules set none flow', '[{"resource":"a","cuont":1}]', 2, 'you may mean "count"'],
  ['adopt none --kinds flow,x', '', 2, 'not "x"'],
])('"%s" with %j exits with %i', async (...[line, input, code, sentence]) => {
  expect(await sentinel(line, input)).toMatchObject({
    code,
    out: [],
    err: [expect.stringContaining(sentence)],
  })
})

test('finds a machine, and adopts its rules once', async () => {
  await using machine = await machineOf('cart')
  machine.rules.set('system', [{ qps: 9 }])
  expect((await sentinel(`list --search host-${machine.port}`)).out.slice(1)).toEqual([
    expect.stringMatching(new RegExp(`^cart +1 +1 +- +${machine.id}$`)),
  ])
  expect((await sentinel('get cart')).out).toEqual([
    'cart: 1 machine, 1 healthy.',
    'Rules: none are stored; the machines keep their own.',
    expect.stringMatching(/^MACHINE +HOSTNAME +VERSION +NODE +RULES +REASON$/),
    expect.stringContaining(machine.id),
  ])
  expect((await sentinel('adopt cart')).text).toContain(`Adopted 1 system rule of ${machine.id}`)
  expect((await rulesOf('cart system')).rules).toEqual([{ qps: 9 }])
  expect((await sentinel('adopt cart --kinds system')).out).toEqual([
    `Adopted no rules of ${machine.id}.`,
    expect.stringMatching(/^Skipped system: /),
  ])
  machine.hasParamModule = false
  expect((await sentinel('adopt cart')).code).toBe(0)
  machine.script = () => [500, 'broken']
  expect(await sentinel('adopt cart')).toMatchObject({
    code: 1,
    text: expect.stringContaining('status 500'),
  })
})

test('warns of a space at the end of a resource', async () => {
  const { err } = await sentinel('rules set spaces flow', '[{"resource":"a ","count":1}]')
  expect(err[0]).toContain('rule 1: The resource "a " ends with whitespace')
})

test('says why a table is empty', async () => {
  await using _ = await machineOf('idle')
  for (const [line, sentence] of [
    ['resources idle', 'A machine knows a resource after its first call.'],
    ['metrics idle --resource a', 'For the names, see: rollcall sentinel resources idle'],
  ] as const) {
    expect(await sentinel(line)).toMatchObject({
      code: 0,
      err: [expect.stringContaining(sentence)],
    })
  }
})

test('sums the calls of each resource, and says what the tables lack', async () => {
  await using machine = await machineOf('pay')
  await using broken = await machineOf('pay')
  broken.behavior = 'garbage'
  const at = Math.floor(s.t.clock.wallMs() / 1_000) * 1_000 - 60_000
  machine.resources = ['a', 'b']
  machine.seconds = [
    { at, resource: 'a', passed: 1, blocked: 2, responseMs: 100 },
    { at, resource: 'b', passed: 0, blocked: 1 },
    { at: at + 1_000, resource: 'a', passed: 3, failed: 1, responseMs: 20 },
  ]
  const missing: unknown = expect.stringContaining(`${broken.id} is missing: `)
  const cells = async (line: string) => {
    const { out, err } = await sentinel(line)
    return { rows: out.slice(1).map((row) => row.split(/ +/).join(' ')), err }
  }
  expect(await cells('metrics pay')).toEqual({
    rows: ['a 4 2 1 40.0', 'b 0 1 0 -'],
    err: [missing],
  })
  expect((await cells('metrics pay --resource a')).rows).toEqual([
    expect.stringMatching(/Z 1 2 0 100\.0$/),
    expect.stringMatching(/Z 3 0 1 20\.0$/),
  ])
  expect(await cells('resources pay --limit 1')).toEqual({
    rows: ['a 1'],
    err: [expect.stringContaining('1 of 2 resources'), missing],
  })
})

/** Answers the reads of the application with these states, and then with the last one. */
async function waitThrough(
  wait: string,
  states: readonly (readonly [number, ...string[]])[],
  kind: SentinelRules['kind'] = 'flow',
) {
  let reads = 0
  await using registry = await standIn(({ method }) => {
    const written = { app: 'a', kind, revision: 7, rules: [] }
    if (method === 'PUT') return { status: 200, body: written }
    const [revision, ...all] = states[Math.min(reads++, states.length - 1)] ?? [0]
    if (revision === 0) return { status: 503, body: { code: 'unavailable', detail: 'No leader.' } }
    const rules: SentinelApp['rules'] = [{ kind, revision, count: 0 }]
    const machines = all.map((delivery, at) => {
      return { id: `m${at}`, healthy: delivery !== 'unhealthy', delivery, reason: 'the reason' }
    })
    return { status: 200, body: { app: 'a', rules, machines } }
  })
  const words = `sentinel rules set a ${kind} --wait ${wait} --server ${registry.url}`.split(' ')
  return { ...(await run(words, { input: '[]' })), reads }
}

test('--wait ends when all healthy machines have the new revision', async () => {
  const states = [
    [6, 'current'],
    [7, 'pending'],
    [7, 'current', 'unhealthy'],
  ] as const
  const { code, out, reads } = await waitThrough('30s', states)
  expect([code, reads, out[1]]).toEqual([0, 3, 'Current on 1 machine.'])
})

test('--wait outlasts a registry that is unavailable, until its time is over', async () => {
  expect(await waitThrough('30s', [[0], [7, 'current']])).toMatchObject({ code: 0, reads: 2 })
  expect(await waitThrough('1ms', [[0]])).toMatchObject({ code: 1, err: ['No leader.'] })
})

test.each([
  [[7, 'current', 'failed'], 'not current on 1 of 2 healthy machines'],
  [[7, 'unhealthy'], 'a has no healthy machine'],
] as const)('--wait fails for %j', async (state, sentence) => {
  expect(await waitThrough('1ms', [state])).toMatchObject({
    code: 1,
    text: expect.stringMatching(/(failed|unhealthy) +the reason$/),
    err: [expect.stringContaining(sentence)],
  })
})

test('--wait fails for the rules of a gateway if no machine is one', async () => {
  expect(await waitThrough('1ms', [[7, 'current']], 'gateway')).toMatchObject({
    code: 1,
    text: expect.stringMatching(/current +the reason$/),
    err: [expect.stringContaining('No healthy machine of a is a gateway')],
  })
})

test('warns of the fields of flow rules that it drops from a gateway rule', async () => {
  const rule = { resource: 'orders', count: 50 }
  const rules = JSON.stringify([rule, { ...rule, limitApp: 'default', strategy: 0 }])
  const { code, err } = await sentinel('rules set copied gateway', rules)
  expect(code).toBe(0)
  expect(err[0]).toContain('In gateway rule 2: Dropped "limitApp", "strategy", which Sentinel')
})

test('warns of mistyped callers, and stores them unchanged', async () => {
  await using machine = await machineOf('typed')
  const allowed = [{ resource: 'a', limitApp: 'gateway、admin' }]
  const warned = { code: 0, err: [expect.stringContaining('Write "gateway,admin".')] }
  machine.rules.set('authority', allowed)
  const err = [...warned.err, expect.stringContaining('the nodes now undo its changes')]
  expect(await sentinel('adopt typed')).toMatchObject({ ...warned, err })
  expect(await sentinel('rules set typed authority', JSON.stringify(allowed))).toMatchObject(warned)
  expect((await rulesOf('typed authority')).rules).toEqual(allowed)

  const limits = Array.from({ length: 11 }, (_, count) => ({
    resource: 'a',
    limitApp: 'b,c',
    count,
  }))
  const many = await sentinel('rules set typed flow --json', JSON.stringify(limits))
  expect(many.err.slice(9)).toEqual([
    expect.stringMatching(/In flow rule 10: .* Write one rule for each caller/),
    expect.stringContaining('the first 10 of 11 warnings'),
  ])
})

test('shows the own rules of a machine, but not as stored ones', async () => {
  await using machine = await machineOf('own')
  const rules = [{ resource: 'a', count: 4 }]
  expect((await sentinel('rules get own flow')).err).toHaveLength(1)
  machine.rules.set('flow', rules)
  expect(await sentinel('rules get own flow')).toMatchObject({
    code: 3,
    out: [],
    err: [
      expect.stringContaining(`${machine.id} has 1 flow rule of its own`),
      JSON.stringify(rules[0]),
      expect.stringContaining('No flow rules of own are stored.'),
    ],
  })
  const held = await sentinel('rules get own flow --held')
  expect([held.code, JSON.parse(held.text), held.err]).toEqual([
    0,
    rules,
    [`These are the flow rules that ${machine.id} has now.`],
  ])
})

test('warns of a rule that needs a token server, with the commands of its kind', async () => {
  const rules = [{ resource: 'a', count: 10, clusterMode: true, clusterConfig: { flowId: 1 } }]
  const warning = expect.stringContaining('Without one, each machine limits by itself.')
  expect((await sentinel('rules set shared flow', JSON.stringify(rules))).err).toContainEqual(
    warning,
  )
  for (const line of [
    'rules get shared flow',
    'get shared',
    'rules rollback shared flow --wait 0s',
  ]) {
    if (line.includes('rollback')) await sentinel('rules delete shared flow')
    expect((await sentinel(line)).err).toContainEqual(warning)
  }
  expect((await sentinel('rules set shared system', '[]')).err).not.toContainEqual(warning)
})

test('the mean time counts the slow calls that end after their second', async () => {
  await using machine = await machineOf('slow')
  const at = s.t.clock.wallMs() - 20_000
  machine.seconds = [
    { at, resource: 'login', passed: 100, ended: 50, responseMs: 20 },
    { at: at + 4_000, resource: 'login', passed: 0, ended: 50, responseMs: 4_000 },
  ]
  expect((await sentinel('metrics slow')).out[1]).toMatch(/^login +100 +0 +0 +2010\.0$/)
})

test('shows the current activity as a list, as a tree and for each machine', async () => {
  await using machine = await machineOf('active')
  const nowMs = s.t.clock.wallMs()
  machine.now = () => nowMs
  machine.resources = ['pay', 'db']
  machine.parents.set('db', 'pay')
  machine.seconds = [{ at: nowMs - 4_000, resource: 'db', passed: 30, blocked: 6, responseMs: 100 }]
  const rowsOf = async (options: string) =>
    (await sentinel(`activity active${options}`)).out
      .slice(1)
      .map((row) => row.replaceAll(/(\S) +/g, '$1 '))
  const [busy, idle] = ['10 2 0 3 100 30 6', '0 0 0 0 0 0 0']
  expect(await rowsOf('')).toEqual([`db ${busy}`, `pay ${idle}`])
  expect(await rowsOf(' --resource db')).toEqual([`${machine.id} ${busy}`])
  expect(await rowsOf(' --tree')).toEqual([
    `sentinel_web_context (entrance) ${idle}`,
    `  pay ${idle}`,
    `    db ${busy}`,
  ])
  for (const line of ['activity active --machine web-1', 'activity unknown']) {
    expect((await sentinel(line)).code).toBe(3)
  }
})
