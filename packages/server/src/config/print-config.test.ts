import { expect, test } from 'vitest'
import { loadConfig } from './load-config.ts'
import { configEntries, printConfig } from './print-config.ts'

function load(flags: Record<string, unknown>, env: Record<string, string> = {}) {
  return loadConfig({ flags, env, readFile: () => '', hostname: 'web-1' })
}

test('prints every value with its origin', () => {
  const env = {
    ROLLCALL_LIMITS_PAGE_MAX: '5',
    ROLLCALL_LIMITS_WAIT_MAX_MS: '6',
    ROLLCALL_PEERS: 'a:1,[::1]:2',
  }
  const text = printConfig(load({ http: '[::1]:0' }, env))
  expect(text.split('\n').slice(0, 46)).toEqual([
    'id: "web-1" # default',
    'http: "[::1]:0" # flag',
    'data: "./.rollcall" # default',
    'env: "default" # default',
    'zone: "default" # default',
    'peers: ["a:1","[::1]:2"] # env',
    'sites: "all" # default',
    'zoneServices: [] # default',
    'zoneHideAfterMs: 7200000 # default',
    '# advertise: not set (default)',
    'engine: "lmdb" # default',
    '# raft: not set (default)',
    'join: [] # default',
    '# etcdBin: not set (default)',
    'etcdQuotaBytes: 8589934592 # default',
    'etcd: [] # default',
    'etcdPrefix: "/rollcall" # default',
    '# etcdUser: not set (default)',
    '# etcdCa: not set (default)',
    '# etcdCert: not set (default)',
    '# etcdKey: not set (default)',
    'rootName: "root" # default',
    '# clusterSecret: not set (default)',
    '# oldClusterSecret: not set (default)',
    '# token: not set (default)',
    '# access: not set (default)',
    'trustedProxies: [] # default',
    'callNetworks: [] # default',
    '# tlsCert: not set (default)',
    '# tlsKey: not set (default)',
    '# tlsClientCa: not set (default)',
    'tlsAllowPlain: false # default',
    'origins: [] # default',
    'insecure: false # default',
    'logLevel: "info" # default',
    'stopDelay: "0s" # default',
    '# auditLog: not set (default)',
    '# backupDir: not set (default)',
    'backupEvery: "6h" # default',
    'backupKeep: 28 # default',
    '# dns: not set (default)',
    'dnsDomain: ["rollcall"] # default',
    'dnsTtl: 0 # default',
    '# dnsRate: not set (default)',
    'dnsAnswers: 100 # default',
    'dnsResolver: [] # default',
  ])
  expect(text.match(/^limits:$/gm)).toHaveLength(1)
  expect(text).toContain('\nmachines:\n  presence: true # default\n')
  expect(text).toContain('\n  pageMax: 5 # env\n')
})

test('masks secrets, in the text and in the entries', () => {
  const loaded = load({}, { ROLLCALL_TOKEN: 'hunter2', ROLLCALL_CLUSTER_SECRET: 'hunter2' })
  expect(printConfig(loaded)).toContain('# token: "****" (env)')
  expect(printConfig(loaded)).toContain('# clusterSecret: "****" (env)')
  expect(printConfig(loaded)).not.toContain('hunter2')
  const token = { key: 'token', value: '****', origin: 'env' }
  expect(configEntries(loaded)).toContainEqual(token)
  expect(JSON.stringify(configEntries(loaded))).not.toContain('hunter2')
})

test.each([
  ['flag', { flags: { oldClusterSecret: 'hunter2' } }],
  ['env', { env: { ROLLCALL_OLD_CLUSTER_SECRET: 'hunter2' } }],
  ['file', { flags: { config: 'a.yaml' }, readFile: () => 'oldClusterSecret: hunter2' }],
])('masks the old cluster secret from the source %s', (origin, sources) => {
  const loaded = loadConfig({ flags: {}, env: {}, readFile: () => '', hostname: 'a', ...sources })
  expect(printConfig(loaded)).toContain(`# oldClusterSecret: "****" (${origin})`)
  expect(printConfig(loaded) + JSON.stringify(configEntries(loaded))).not.toContain('hunter2')
})
