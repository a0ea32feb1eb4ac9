import { expect, test } from 'vitest'
import { noticesOf } from './notices.ts'
import type { RuleList } from './rule-formats.ts'
import type { TokenRole } from './token-role.ts'

type Roles = (TokenRole | undefined)[]

const rule = (resource: string, flowId: number, config = {}) => ({
  resource,
  count: 10,
  clusterMode: true,
  clusterConfig: { flowId, ...config },
})
const RULES: RuleList = [rule('a', 1), { resource: 'local', count: 1 }, rule('b', 2)]
const ALONE: TokenRole = { role: 'alone' }
const server = (flow: Record<string, string>, port = 18730): TokenRole => ({
  role: 'server',
  port,
  flow,
  param: {},
})
const client = (host: string, port = 18730) => ({ role: 'client' as const, host, port })
const machineAt = (at: number) => ({
  id: `10.0.0.${at}:8719`,
  ip: `10.0.0.${at}`,
  hostname: `h${at}`,
})

/** Returns the level and the first sentence of each notice. */
function said(roles: Roles, rules = RULES, stored = 'flow') {
  const machines = roles.map((tokens, at) => ({ ...machineAt(at + 1), tokens }))
  const rulesOf = (kind: string) => (kind === stored ? rules : undefined)
  return noticesOf({ app: 'shop', rulesOf, machines }).map(
    ({ level, message }) => `${level}: ${message.split('. ')[0]}`,
  )
}

const BOTH = 'the flow rule of "a" and 1 more with clusterMode'
const HAS = `info: The token server on 10.0.0.1:8719 has ${BOTH}.`
const COMPLETE = server({ 1: '10 for each machine', 2: '10 for each machine' })
const NEEDED = `warning: A token server is needed for ${BOTH}, and Rollcall does not know whether`

test.each<[Roles, string[]]>([
  [[], [`${NEEDED} the machines will have one`]],
  [[undefined, { role: 'unknown' }], [`${NEEDED} 2 of 2 machines have one`]],
  [
    [COMPLETE, ALONE],
    [
      `warning: There is no token server for ${BOTH} on 1 of 2 machines, so each machine limits by itself`,
      HAS,
    ],
  ],
  [[COMPLETE, client('10.0.0.1'), client('h1')], [HAS]],
  ...[client('10.0.0.1', 1), client('10.9.0.1'), client('127.0.0.1')].map(
    (other): [Roles, string[]] => [
      [COMPLETE, other],
      [HAS, `warning: The token server at ${other.host}:${other.port} serves 1 of 2 machines`],
    ],
  ),
  [
    [server({ 2: '10 for all machines together' })],
    [
      'warning: The token server on 10.0.0.1:8719 lacks the flow rule of "a" with clusterMode, so each machine limits by itself',
      'warning: The token server on 10.0.0.1:8719 applies another limit to the flow rule of "b" with clusterMode: 10 for all machines together instead of 10 for each machine',
    ],
  ],
])('token servers: %j', (roles, sentences) => {
  expect(said(roles)).toEqual(sentences)
})

test.each([
  ['flow', [false], 'all calls pass'],
  ['flow', [false, undefined], 'by itself, or not at all'],
  ['param', [undefined], 'all calls pass'],
  ['param', [true], 'so each machine limits by itself'],
])('without a token, %s rules with the fallbacks %j', (kind, fallbacks, effect) => {
  const rules = fallbacks.map((fallbackToLocalWhenFail) =>
    rule('a', 1, { fallbackToLocalWhenFail }),
  )
  expect(said([ALONE], rules, kind)).toEqual([expect.stringContaining(effect)])
})

test('rules that never ask a token server get no notice', () => {
  expect(said([ALONE], [{ resource: 'a', count: 1 }])).toEqual([])
  expect(said([ALONE], [{ ...rule('a', 1), grade: 0 }], 'param')).toEqual([])
})

test('names at most five servers of each sort', () => {
  const clients = Array.from({ length: 9 }, (_, at) => client(`far-${at}`))
  expect(said([...clients, ...clients.map(() => COMPLETE)])).toHaveLength(10)
})

test('a conflict names its last time, and ends with the stored rules', () => {
  const machines = [{ flow: 2_000, system: 1 }, { flow: 1_000 }, {}].map((overwrittenAtMs, at) => ({
    ...machineAt(at),
    overwrittenAtMs,
  }))
  const rulesOf = (kind: string) => (kind === 'flow' ? [] : undefined)
  const notices = noticesOf({ app: 'shop', rulesOf, machines })
  expect(notices).toMatchObject([{ kind: 'flow', level: 'warning' }])
  expect(notices[0]?.message).toContain('on 2 machines, last at 1970-01-01T00:00:02.000Z')
  expect(notices[0]?.message).toContain('"rollcall sentinel rules delete shop flow"')
})
