import { expect, test } from 'vitest'
import { parseAccessFile } from './access-file.ts'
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

function identify(credentials: Partial<Credentials>, text = FILE): string {
  const file = { current: parseAccessFile('a.yaml', text) }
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

test('names a certificate that no principal has', () => {
  const authorize = createAuthorize(undefined, {
    file: { current: parseAccessFile('a.yaml', FILE) },
  })
  const credentials = {
    path: '/metrics',
    authorizationHeader: undefined,
    certificateNames: ['shop'],
  }
  expect(() => authorize(credentials)).toThrow('No principal has the certificate "shop"')
})

test('reads the line ends of every system', () => {
  const digests = ['\n', '\r\n', '\r'].map(
    (end) => parseAccessFile('a.yaml', FILE.replaceAll('\n', end)).digest,
  )
  expect(new Set(digests).size).toBe(1)
})

test('admits anonymous callers only if they have a right', () => {
  expect(identify({}, 'principals: { anonymous: { policies: [reader] } }')).toBe(
    'anonymous by nothing',
  )
  expect(identify({}, 'principals: { anonymous: { policies: [] } }')).toBe('unauthenticated')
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
