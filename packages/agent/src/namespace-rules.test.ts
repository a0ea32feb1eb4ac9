import { RegistryError, type ErrorCode, type Resource } from '@rollcall/protocol'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { NamespaceRules } from './namespace-rules.ts'

const ASK_EVERY_MS = 10_000

function rule(id: string, properties: Record<string, string>, revision = 1): Resource {
  return { id, ns: 'web', type: 'agent-rule', properties: { match: '{}', ...properties }, revision }
}

async function setUp(first: ErrorCode | Resource[]) {
  const clock = new FakeClock()
  const warnings: unknown[] = []
  const registry = { answer: first, asked: 0 }
  const rules = new NamespaceRules({
    resources: {
      agentRules: (_hostname, options) => {
        const { answer } = registry
        registry.asked += 1
        if (typeof answer === 'string') return Promise.reject(new RegistryError(answer, 'No.'))
        const token = JSON.stringify(answer)
        const list = { namespaces: ['guest', 'web'], guests: ['guest'], rules: answer, token }
        return Promise.resolve(token === options?.after ? undefined : list)
      },
    },
    hostname: () => 'box',
    clock,
    random: () => 0.5,
    log: { ...silentLog, warn: ({ reason }) => warnings.push(reason) },
  })
  await rules.ask(new AbortController().signal)
  const running = start(rules)
  /** Returns the names of the rules after the registry has given an answer for some time. */
  const after = async (answer: typeof first, ms = ASK_EVERY_MS) => {
    registry.answer = answer
    await clock.advance(ms)
    return rules.current.map(({ name = 'ignore' }) => name)
  }
  return { after, registry, warnings, [Symbol.asyncDispose]: () => running[Symbol.asyncDispose]() }
}

test('sorts by order, then by name, and puts a rule without a name last', async () => {
  await using t = await setUp([])
  const rules = [
    rule('1', { ignore: 'true' }),
    rule('2', { name: 'b' }),
    rule('3', { name: 'a' }),
    rule('4', { name: 'z', order: '99' }),
  ]
  expect(await t.after(rules)).toEqual(['z', 'a', 'b', 'ignore'])
  expect(await t.after([])).toEqual([])
})

test.each(['unavailable', 'forbidden', 'route_not_found', 'limit_exceeded'] as const)(
  'keeps the last rules during %s, and follows changes afterwards',
  async (code) => {
    await using t = await setUp([rule('1', { name: 'a' })])
    expect(await t.after(code, 3_600_000)).toEqual(['a'])
    expect(t.warnings).toHaveLength(code === 'unavailable' ? 0 : 1)
    expect(await t.after([rule('1', { name: 'b' }, 2)], 300_000)).toEqual(['b'])
  },
)

test('refuses a command whatever the registry sends, says so once, and keeps the good version', async () => {
  await using t = await setUp([rule('1', { name: 'a' })])
  const checks = '{ command: [/bin/true] }'
  const wrong = [rule('1', { name: 'b', checks }, 2), rule('2', { name: 'c', checks })]
  expect(await t.after(wrong)).toEqual(['a'])
  expect(await t.after([...wrong, rule('3', { name: 'd' })])).toEqual(['a', 'd'])
  expect(t.warnings).toEqual([
    expect.stringMatching(/^web\/1: .*cannot run a command/),
    expect.stringMatching(/^web\/2: /),
  ])
})

test('holds listeners back while the catalog is unavailable at the start', async () => {
  await using t = await setUp('unavailable')
  expect(await t.after('unavailable', 5_000)).toEqual(['ignore'])
  expect(await t.after([rule('1', { name: 'a' })], 1_000)).toEqual(['a'])
})

test('works without a catalog after 30 s', async () => {
  await using t = await setUp('unavailable')
  expect(await t.after('unavailable', 29_000)).toEqual(['ignore'])
  expect(await t.after('unavailable', 60_000)).toEqual([])
  expect(t.warnings).toHaveLength(1)
})

test.each(['forbidden', 'route_not_found'] as const)(
  'does not wait after %s, and asks rarely',
  async (code) => {
    await using t = await setUp(code)
    expect(await t.after(code, 0)).toEqual([])
    await t.after(code, 600_000)
    expect([t.registry.asked, t.warnings.length]).toEqual([3, 1])
  },
)

test('puts the rules of a guest last, whatever their order', async () => {
  await using t = await setUp([])
  const guest = { ...rule('1', { name: 'a', order: '0' }), ns: 'guest' }
  expect(await t.after([guest, rule('2', { name: 'b' })])).toEqual(['b', 'a'])
})
