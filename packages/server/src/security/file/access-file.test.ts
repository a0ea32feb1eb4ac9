import { createHash } from 'node:crypto'
import { AREAS, escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { indexAccess, parseAccessFile, readAccessContent } from './access-file.ts'
import { hashToken } from './access-list.ts'
import { createAuthorize, type Credentials } from '../authorize.ts'

const FILE = `
principals:
  pay: { tokens: ['${hashToken('one')}', '${hashToken('two').toUpperCase()}'], certificate: Pay.example.org, policies: [pay] }
  site: { networks: [10.0.0.0/8, 'fd00::/8'], policies: reader }
  rack: { networks: 10.1.2.9/24, policies: [pay] }
policies:
  pay:
    - { area: keys, prefix: 007, may: write }
    - { area: namespaces, prefix: /bank/pay/, may: read }
    - { area: metrics, may: read }
`

function identify(credentials: Partial<Credentials>): string {
  const file = { current: parseAccessFile('a.yaml', FILE) }
  const authorize = createAuthorize('main', { file, trustedProxies: ['192.0.2.0/24'] })
  try {
    const { principal, by } = authorize({
      path: '/metrics',
      authorizationHeader: undefined,
      ...credentials,
    })
    return `${principal} by ${by}`
  } catch (error) {
    return String((error as { code: unknown }).code)
  }
}

test.each<[Partial<Credentials>, string]>([
  [{ authorizationHeader: 'Bearer one', address: '10.9.9.9' }, 'pay by token'],
  [{ authorizationHeader: 'Bearer two' }, 'pay by token'],
  [{ authorizationHeader: 'Bearer main' }, 'root by token'],
  [{ authorizationHeader: `Bearer ${hashToken('one')}` }, 'unauthenticated'],
  [{ authorizationHeader: 'Bearer wrong', address: '10.9.9.9' }, 'unauthenticated'],
  [{ authorizationHeader: 'one', certificateNames: ['pay.example.org'] }, 'unauthenticated'],
  [{ certificateNames: ['other', 'pay.EXAMPLE.org'], address: '10.9.9.9' }, 'pay by certificate'],
  [{ certificateNames: ['other'], address: '10.9.9.9' }, 'site by network'],
  [{ address: '::ffff:10.1.2.3' }, 'rack by network'],
  [{ address: 'fd00::1%eth0' }, 'site by network'],
  [{ address: '11.0.0.1' }, 'unauthenticated'],
  [{ address: '11.0.0.1', forwardedFor: '10.1.2.3' }, 'unauthenticated'],
  [{ address: '192.0.2.1', forwardedFor: '10.1.2.3:4711, 192.0.2.7' }, 'rack by network'],
  [{ address: '192.0.2.1', forwardedFor: '[fd00::1]:4711' }, 'site by network'],
  [{ address: '192.0.2.1', forwardedFor: '10.1.2.3, 11.0.0.1' }, 'unauthenticated'],
  [{ address: '192.0.2.1', forwardedFor: '10.1.2.3, unknown' }, 'unauthenticated'],
])('identifies %j as %s', (credentials, expected) => {
  expect(identify(credentials)).toBe(expected)
})

test('reads the line ends of every system', () => {
  const digests = ['\n', '\r\n', '\r'].map(
    (end) => parseAccessFile('a.yaml', FILE.replaceAll('\n', end)).digest,
  )
  expect(new Set(digests).size).toBe(1)
})

test('keeps prefixes as text, and shares equal rights', () => {
  const { principals } = parseAccessFile('a.yaml', FILE)
  expect(principals.get('pay')?.rights.rules.map(({ prefix }) => prefix)).toEqual([
    '007',
    'bank/pay',
    '',
  ])
  expect(principals.get('pay')?.rights).toBe(principals.get('rack')?.rights)
})

test('the digest ignores layout, and no change of content', () => {
  const digestOf = (text: string) => parseAccessFile('a.yaml', text).digest
  expect(digestOf(`# ours\r\n${FILE.replaceAll('\n', '\r\n')}`)).toBe(digestOf(FILE))
  expect(digestOf(FILE.replace('007', '008'))).not.toBe(digestOf(FILE))
  expect(digestOf(FILE.replace('/24', '/25'))).not.toBe(digestOf(FILE))
})

test.each([
  ['prefix: 007', 'prefix: pay-*', ':8: a prefix has no wildcard'],
  ['prefix: 007', 'prefix: *', ':8: '],
  ['prefix: 007,', '', `:8: "prefix" must be text; write prefix: ''`],
  ['prefix: 007', 'prefix: ', ':8: "prefix" must be text'],
  ['prefix: 007', 'prefx: a', ':8: a rule has the key "prefx"'],
  ['area: keys', 'area: kv', ':8: "area" must be one of services, keys'],
  ['area: keys', 'area: keys, env: prod', ':8: "env" must be'],
  ['area: keys', 'area: services, env: ', ':8: "env" must be'],
  ['may: write', 'may: write, may: none', ':8: a rule has the same key twice'],
  ['area: metrics', 'area: metrics, prefix: a', ':10: the area metrics has no names'],
  [hashToken('one'), 'hunter2', ':3: an entry of "tokens" must be sha256:HEX'],
  ['tokens: [', 'hunter2: [', ':3: a principal has an unknown key'],
  ['10.1.2.9/24', '10.7.0.0/8', ':5: "site" has the same entry'],
  ['10.1.2.9/24', '10.1/16', ':5: an entry of "networks"'],
  ['policies: reader', 'policies: raeder', ':4: a policy must be defined'],
  ['rack:', 'root:', ':5: the principal "root" is built in'],
  ['rack:', 'anonymous:', ':5: "anonymous" is every caller'],
  ['  pay:\n', '  reader:\n', ':7: the policy "reader" is built in'],
  ['  site', '\tsite', 'not valid YAML'],
  [FILE, '', '"principals" is missing'],
])('refuses a file with %j as %j', (from, to, problem) => {
  const parse = () => parseAccessFile('a.yaml', FILE.replace(from, to))
  expect(parse).toThrow(problem)
  expect(parse).not.toThrow('hunter2')
})

test.each([
  ['area: services, prefix: a, env: prod', { prefix: 'a', env: 'prod' }],
  [
    'area: services, prefix: 支付, env: 生产',
    { prefix: escapeName('支付'), env: escapeName('生产') },
  ],
  ['area: keys, prefix: "/*e\u0301/"', { prefix: '/*e\u0301/' }],
  ['area: namespaces, prefix: "/e\u0301/a/"', { prefix: 'é/a' }],
  ['area: operator', { prefix: '' }],
  ["area: operator, prefix: ''", { prefix: '' }],
])('reads the rule { %s } in the form in which its area stores names', (fields, rule) => {
  const text = `principals: { a: { policies: p } }\npolicies: { p: { ${fields}, may: none } }`
  expect(parseAccessFile('a', text).principals.get('a')?.rights.rules).toStrictEqual([
    { policy: 'p', area: /area: (\w+)/.exec(fields)?.[1], may: 'none', ...rule },
  ])
})

const NAME = 'must be 1 to 128 of A-Z a-z 0-9 . _ - : /'
const HASH =
  'an entry of "tokens" must be sha256:HEX, not the token itself; "rollcall access token NAME" prints an entry'
const CERTIFICATE =
  'an entry of "certificate" must be a name in a client certificate, without wildcards'

test.each([
  ['principals: [a]', '"principals" must have the form "key: value"'],
  ['principals: {}, policies: [a]', '"policies" must have the form "key: value"'],
  ['principals: {}, issuers: [a]', '"issuers" must have the form "key: value"'],
  ['principals: {}, users: {}', 'the file has the key "users"; use principals, policies, issuers'],
  ['principals: { a b: {} }', `the name of a principal ${NAME}`],
  ['principals: {}, policies: { a b: [] }', `the name of a policy ${NAME}`],
  ['principals: { node: {} }', 'the principal "node" is built in; choose another name'],
  [`principals: { a: { tokens: 'x${hashToken('a')}' } }`, HASH],
  [`principals: { a: { tokens: ['${hashToken('a')}0'] } }`, HASH],
  [`principals: { a: { certificate: '*.test' } }`, CERTIFICATE],
  [`principals: { a: { certificate: 'a.*' } }`, CERTIFICATE],
  [
    'principals: { a: { networks: lan } }',
    'an entry of "networks" must be an IP address or a network such as 10.1.0.0/16',
  ],
  [
    'principals: { a: { certificate: A.test }, b: { certificate: a.test } }',
    '"a" has the same entry in "certificate"; give it to one principal',
  ],
  [
    'principals: { a: { policies: p } }',
    'a policy must be defined under "policies", or be one of reader, agent, operator',
  ],
  [
    'principals: {}, policies: { p: { area: keys, may: all } }',
    '"may" must be one of none, read, write',
  ],
  ['principals: {}, policies: { p: { may: read } }', `"area" must be one of ${AREAS.join(', ')}`],
  [
    `principals: {}, policies: { p: { area: services, prefix: a, env: '', may: read } }`,
    '"env" must be the name of an env, in a rule for services; omit it for all envs',
  ],
])('the file { %s } has exactly one problem', (text, problem) => {
  expect(() => parseAccessFile('a', `{ ${text} }`)).toThrow(
    `The access file has a problem: a:1: ${problem}.`,
  )
})

test('after a syntax error, it reports no problems of content', () => {
  const parse = () => parseAccessFile('a', 'users: [')
  expect(parse).toThrow('not valid YAML')
  expect(parse).not.toThrow('principals')
})

test('principals share rights only if they have the same policies', () => {
  const { principals, unusedPolicies } = parseAccessFile(
    'a',
    `principals: { one: { policies: [a, b] }, two: { policies: [b, a, b] }, other: { policies: ab } }
policies: { a: [], b: [], ab: { area: operator, may: write }, unused: [] }`,
  )
  const [one, two, other] = [...principals.values()].map(({ rights }) => rights)
  expect([one === two, one?.isNone, other?.isNone]).toEqual([true, true, false])
  expect(unusedPolicies).toEqual(['unused'])
})

test('has the hash of the bytes of the file, which may differ from those of its text', () => {
  const bytes = Buffer.from(FILE, 'utf16le')
  const sha256Of = (data: string | Buffer) => createHash('sha256').update(data).digest('hex')
  expect(parseAccessFile('a', FILE).sha256).toBe(sha256Of(FILE))
  expect(parseAccessFile('a', FILE, bytes).sha256).toBe(sha256Of(bytes))
})

test('reports the work for each policy and principal, so that a large file can be indexed in slices', () => {
  expect([...indexAccess(readAccessContent('a', FILE))]).toEqual([4, 1, 1, 1])
})
