import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

async function setUp() {
  const registry = await openRegistry({ fronts: ['eureka', 'consul', 'nacos'] })
  const session = registry.t.clock.wallMs()
  registry.t.register({ id: 'a' }, { weight: 9 }, session)
  registry.t.register({ id: 'b' })
  const run = (line: string) => registry.run(line.split(' '))
  return Object.assign(registry, {
    session,
    line: run,
    out: async (line: string) => (await run(line)).out,
  })
}

test('a weight holds when the same process registers again, until --reset', async () => {
  await using it = await setUp()
  const set = await it.out('weight web a 0.25')
  it.t.register({ id: 'a' }, { weight: 3 }, it.session)
  expect([set, await it.out('weight web a'), await it.out('weight web a --reset')].flat()).toEqual([
    'web a in default/z1 has the weight 0.25, set by an operator; its client has 9. It has a share of 20% by weight.',
    'web a in default/z1 has the weight 0.25, set by an operator; its client has 3. It has a share of 20% by weight.',
    'web a in default/z1 has the weight 3. It has a share of 75% by weight.',
  ])
})

test('instances and explain show the share, and the weight of the client', async () => {
  await using it = await setUp()
  await it.line('weight web a 0.25')
  const rows = (await it.out('instances web')).map((row) => row.split(/\s+/))
  expect(rows.map((row) => [row[6], ...row.slice(-2)])).toEqual([
    ['WEIGHT', 'SHARE', 'CLIENT'],
    ['0.25', '20%', 'weight=9'],
    ['1', '80%', '-'],
  ])
  expect((await it.out('explain web a')).join(' ')).toContain(
    'It has a share of 20% by weight. An operator has set its weight to 0.25; its client has 9.',
  )
})

test('explain says when an instance with the weight 0 gets traffic', async () => {
  await using it = await setUp()
  const explained = async (line: string) => (await it.out(`explain ${line}`)).join(' ')
  await it.line('weight web a 0')
  expect(await explained('web a')).toContain(
    'It has the weight 0, and gets no traffic from clients that follow weights while',
  )
  expect(await explained('web')).toContain('Its instance "a" has the weight 0.')
  await it.line('drain web b')
  expect(await explained('web')).toContain(
    '"a" has the weight 0, and has a share of 100% by weight only',
  )
})

test('a reset without the weight of an operator changes nothing', async () => {
  await using it = await setUp()
  const { out, err } = await it.line('weight web a --reset')
  expect([out, err].flat().join(' ')).toMatch(/has the weight 9\..*nothing changes/)
})

test.for([
  ['web a 1e3', 'must be a number from 0 to 1000000, not "1e3"'],
  ['web a 1000001', 'must be a number'],
  ['web a 1 --reset', 'not both'],
  ['web a 1 --factor 2', 'without a weight'],
  ['web a --factor half', 'The factor must be a number'],
  ['web c 1', '"c"'],
])('refuses weight %s', async ([line, says]) => {
  await using it = await setUp()
  const { code, err } = await it.line(`weight ${line}`)
  expect(code).not.toBe(0)
  expect(err.join(' ')).toContain(says)
})

test('the command and explain name the consumers that will not follow a weight', async () => {
  await using it = await setUp()
  const as = (consumer: string) => ({ headers: { 'x-rollcall-consumer': consumer } })
  await it.t.api('GET /services/web', as('cart'))
  expect((await it.line('weight web a 0')).err).toEqual([])

  await it.t.ask('GET /v1/health/service/web', as('billing'))
  await it.t.ask('GET /eureka/apps', as('shipping'))
  const warning =
    'Consul clients still call an instance with the weight 0, which affects billing. ' +
    'Eureka clients still call an instance with the weight 0, which may affect shipping. ' +
    'To stop the traffic from all clients, drain the instance.'
  expect((await it.line('weight web a 0')).err.join()).toContain(warning)
  expect((await it.out('explain web a')).join()).toContain(warning)
  expect((await it.out('explain web')).join()).toContain(warning)
  expect((await it.line('instances web')).err.join()).toContain(warning)
  expect((await it.out('explain web b')).join()).toContain('Consul clients ignore weights unless')
  expect((await it.line('weight web a 0.1')).err.join()).toContain(
    'Consul clients get each weight rounded to a whole number of at least 1 and ignore weights unless',
  )

  await it.line('drain web a')
  expect((await it.out('explain web a')).join()).not.toContain('Consul')
  expect((await it.out('explain web b')).join()).not.toContain('Consul')
  await it.line('undrain web a')
  expect((await it.line('weight web a 1')).err).toEqual([])
})

test('the command warns of Nacos consumers, whose balancer the node does not know', async () => {
  await using it = await setUp()
  it.t.cluster.hidesOthers = true
  await it.t.ask('GET /nacos/v1/ns/instance/list?serviceName=web')
  expect((await it.line('weight web a 0')).err.join()).toContain(
    'Nacos clients such as Dubbo still call an instance with the weight 0, which may affect 1 caller. To stop the traffic from all clients, drain the instance.',
  )
  expect((await it.line('weight web a 99')).err.join()).toContain("Spring without Nacos' balancer")
})

/** Three instances have the weight 1 and the metadata `weight=100`. */
async function setUpScales() {
  const it = await setUp()
  for (const id of ['a', 'b', 'c'])
    it.t.register({ service: 'pay', id }, { metadata: { weight: '100' } })
  return it
}

test.for([
  { line: '50', answer: false, questions: 1, weight: 1 },
  { line: '50', answer: true, questions: 1, weight: 50 },
  { line: '50 --yes', answer: false, questions: 0, weight: 50 },
  { line: '200', answer: false, questions: 0, weight: 200 },
])('in a terminal, asks before a change with opposite effects: %j', async (row) => {
  await using it = await setUpScales()
  let questions = 0
  const confirm = async () => {
    questions += 1
    return row.answer
  }
  const { err } = await it.run(`weight pay a ${row.line}`.split(' '), { confirm })
  expect(err[0]).toContain('on different scales')
  expect(questions).toBe(row.questions)
  expect((await it.t.api('GET /services/pay/instances/a')).body['weight']).toBe(row.weight)
})

test('a script gets the warning about scales, and is not stopped', async () => {
  await using it = await setUpScales()
  const { code, err } = await it.line('weight pay a 50')
  expect(err.join()).toMatch(/to 50 \(96.2%\).* to 50 \(20%\)/)
  expect(code).toBe(0)
})

test('--factor changes both scales, and --reset restores both', async () => {
  await using it = await setUpScales()
  const keysAfter = async (options: string) => {
    await it.line(`weight pay a ${options}`)
    const { text } = await it.t.ask('GET /v1/health/service/pay')
    return text.match(/(?<="weight":")\d+/g)
  }
  expect(await keysAfter('--factor 0.5')).toEqual(['50', '100', '100'])
  expect((await it.out('weight pay a')).join()).toContain('It has a share of 20% by weight.')
  expect(await keysAfter('--factor 0.5')).toEqual(['25', '100', '100'])
  expect(await keysAfter('--reset')).toEqual(['100', '100', '100'])
})
