import { expect, test } from 'vitest'
import { assertSafeToListen, mayAdmitPeers, usesTls, type ListenChoice } from './listen-rule.ts'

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
  expect(listen({})).toThrow(/member of etcd on \[2001:db8::1\]:7071.*--cluster-secret/)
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
