import { expect, test } from 'vitest'
import { thrownBy } from '../testing/thrown.ts'
import {
  assertSafeToListen,
  hostOfAddress,
  mayAdmitPeers,
  usesTls,
  type ListenChoice,
} from './listen-rule.ts'

test('refuses to listen on a reachable address with neither a token nor `insecure`, and names both options', () => {
  const listen = (given: { token?: string; insecure: boolean }, host = '0.0.0.0') => {
    return () => {
      assertSafeToListen({ http: { host, port: 7070 }, ...given })
    }
  }
  expect(listen({ insecure: false })).toThrow(/--token.*--insecure/)
  expect(listen({ insecure: false, token: '' })).toThrow(/--token.*--insecure/)
  expect(listen({ insecure: false, token: 'a' })).not.toThrow()
  expect(listen({ insecure: true })).not.toThrow()
  expect(listen({ insecure: false }, '127.0.0.1')).not.toThrow()
})

test.each(['127.0.0.1', '10.0.0.5'])(
  'refuses to start on %s with peers and a token but without a cluster secret, even when insecure',
  (host) => {
    const listen = (given: Partial<ListenChoice>) => () => {
      const choice = { token: 'a', insecure: false, peers: ['10.0.0.6:7070'], ...given }
      assertSafeToListen({ http: { host, port: 7070 }, ...choice })
    }
    expect(listen({})).toThrow(/--token and --peers.*--cluster-secret/)
    expect(listen({ clusterSecret: '' })).toThrow(/--cluster-secret/)
    expect(listen({ insecure: true })).toThrow(/--cluster-secret/)
    expect(listen({ clusterSecret: 'b' })).not.toThrow()
    expect(listen({ peers: [] })).not.toThrow()
    expect(listen({ token: '', insecure: true })).not.toThrow()
  },
)

test.each([
  { token: undefined, clusterSecret: undefined, admits: true },
  { token: '', clusterSecret: '', admits: true },
  { token: undefined, clusterSecret: 'b', admits: true },
  { token: 'a', clusterSecret: 'b', admits: true },
  { token: 'a', clusterSecret: undefined, admits: false },
  { token: 'a', clusterSecret: '', admits: false },
])(
  'with the token $token and the cluster secret $clusterSecret, nodes may join: $admits',
  ({ admits, ...secrets }) => {
    for (const host of ['127.0.0.1', '10.0.0.5']) {
      for (const insecure of [false, true]) {
        expect(mayAdmitPeers({ http: { host, port: 7070 }, insecure, ...secrets })).toBe(admits)
      }
    }
  },
)

const SECRET = 'a secret of sixteen characters or more'

test('a node with a member of etcd or an address to join needs a secret that proves more than a token', () => {
  const listen = (given: Partial<ListenChoice>) => () => {
    assertSafeToListen({ http: { host: '127.0.0.1', port: 7070 }, insecure: false, ...given })
  }
  const raft = '127.0.0.1:7071'
  const join = ['127.0.0.1:7072']
  expect(listen({ raft })).not.toThrow()
  expect(listen({ join })).not.toThrow()
  expect(listen({ raft, token: 'a' })).toThrow(/--token and --raft.*--cluster-secret/)
  expect(listen({ join, token: 'a' })).toThrow(/--token and --join.*--cluster-secret/)
  expect(listen({ raft, clusterSecret: 'short' })).toThrow(/rollcall access secret/)
  expect(listen({ join, clusterSecret: 'short' })).toThrow(/rollcall access secret/)
  expect(listen({ peers: join, clusterSecret: 'short' })).not.toThrow()
  expect(listen({ raft, token: 'a', clusterSecret: SECRET })).not.toThrow()
})

test('refuses a member of etcd on a reachable address without a cluster secret', () => {
  const listen = (given: Partial<ListenChoice>) => () => {
    const http = { host: '127.0.0.1', port: 7070 }
    assertSafeToListen({ http, raft: '[2001:db8::1]:7071', insecure: false, ...given })
  }
  expect(listen({})).toThrow(/etcd member on \[2001:db8::1\]:7071.*--cluster-secret/)
  expect(listen({ insecure: true })).not.toThrow()
  expect(listen({ clusterSecret: SECRET })).not.toThrow()
  expect(listen({ raft: '[::1]:7071' })).not.toThrow()
})

test('nodes with a member, an address to join or only TLS for clients require TLS of others', () => {
  const choice = { http: { host: '127.0.0.1', port: 7070 }, insecure: false, clusterSecret: SECRET }
  expect(usesTls({ ...choice, peers: ['10.0.0.1:7070'], join: [] })).toBe(false)
  expect(usesTls({ ...choice, tlsCert: 'node.pem' })).toBe(true)
  expect(usesTls({ ...choice, tlsCert: 'node.pem', tlsAllowPlain: true })).toBe(false)
  expect(usesTls({ ...choice, raft: '10.0.0.1:7071' })).toBe(true)
  expect(usesTls({ ...choice, join: ['10.0.0.1:7070'] })).toBe(true)
  expect(usesTls({ ...choice, join: ['10.0.0.1:7070'], clusterSecret: undefined })).toBe(false)
})

test('refuses an old cluster secret unless another secret replaces it', () => {
  const listen = (secrets: Partial<ListenChoice>) => () => {
    assertSafeToListen({ http: { host: '127.0.0.1', port: 1 }, insecure: false, ...secrets })
  }
  const advice = 'Set the new secret with --cluster-secret'
  expect(listen({ oldClusterSecret: 'old' })).toThrow(advice)
  expect(listen({ oldClusterSecret: 'old', clusterSecret: 'old' })).toThrow(advice)
  expect(listen({ oldClusterSecret: 'old', clusterSecret: 'new' })).not.toThrow()
})

const LOCAL = { http: { host: '127.0.0.1', port: 7070 }, insecure: false }
const refusalOf = (given: Partial<ListenChoice>) =>
  thrownBy(() => assertSafeToListen({ ...LOCAL, ...given }))
const peers = ['10.0.0.6:7070']

test.each<[Partial<ListenChoice>, string]>([
  [{ nacosGrpc: '10.0.0.5:9848' }, 'Refusing to listen on 10.0.0.5,'],
  [{ dns: '10.0.0.5:53' }, 'Refusing to answer DNS queries on 10.0.0.5:53,'],
  [{ dns: '10.0.0.5:53', token: 'a' }, 'queries carry no token'],
  [{ access: 'a.yaml', peers }, 'with --access and --peers but without --cluster-secret'],
  [{ tlsKey: 'k.pem' }, 'with --tls-key but without --tls-cert'],
  [{ tlsClientCa: 'ca.pem' }, 'with --tls-client-ca but without --tls-cert'],
  [{ tlsCert: 'c.pem', peers }, 'with --tls-cert and --peers but without --cluster-secret'],
  [{ tlsCert: 'c.pem', clusterSecret: 'short' }, 'fewer than 16 characters'],
])('refuses to start with %j', (given, words) => {
  expect(refusalOf(given)?.message).toContain(words)
})

test.each<Partial<ListenChoice>>([
  { nacosGrpc: '[::1]:9848' },
  { nacosGrpc: '10.0.0.5:9848', access: 'a.yaml' },
  { dns: '127.0.0.1:53' },
  { dns: '10.0.0.5:53', access: 'a.yaml' },
  { dns: '10.0.0.5:53', insecure: true },
  { tlsCert: 'c.pem', tlsKey: 'k.pem', tlsClientCa: 'ca.pem' },
  { tlsCert: 'c.pem', peers, clusterSecret: SECRET },
  { tlsCert: 'c.pem', peers, tlsAllowPlain: true },
  { oldClusterSecret: '' },
])('starts with %j', (given) => {
  expect(refusalOf(given)).toBeUndefined()
})

test('a refusal has the address of the node in its details', () => {
  const http = { host: '10.0.0.5', port: 7070 }
  expect(refusalOf({ http })).toMatchObject({ code: 'invalid_argument', details: http })
})

test('finds the host of an address', () => {
  const addresses = ['n1.test:7070', '[fd00::1]:7070', '[fd00::1]']
  expect(addresses.map(hostOfAddress)).toEqual(['n1.test', 'fd00::1', 'fd00::1'])
})
