import { expect, test } from 'vitest'
import { loadConfig, type Environment, type Flags } from '../config/index.ts'
import { unusedOptions } from './unused-options.ts'

const ETCD = 'http://127.0.0.1:1'
const RAFT = '127.0.0.1:2'

function unused(flags: Flags, { env = {}, file = '' }: { env?: Environment; file?: string } = {}) {
  const sources = { flags: { config: 'f', ...flags }, env, readFile: () => file, hostname: 'h' }
  return unusedOptions(loadConfig(sources))
}

test.each([
  ['--engine', { engine: 'memory' }, { etcd: ETCD }, {}],
  ['--etcd-bin', { etcdBin: '/etcd' }, { join: RAFT }, { raft: RAFT }],
  ['--etcd-prefix', { etcdPrefix: '/a' }, {}, { join: RAFT }],
  ['--etcd-user', { etcdUser: 'a:b' }, { raft: RAFT }, { etcd: ETCD }],
  ['--etcd-ca', { etcdCa: 'f' }, { etcd: ETCD }, { etcd: 'https://127.0.0.1:1' }],
  ['--etcd-cert', { etcdCert: 'f' }, {}, { etcd: 'https://127.0.0.1:1' }],
  ['--etcd-key', { etcdKey: 'f' }, { raft: RAFT }, { etcd: 'https://127.0.0.1:1' }],
  ['--sentinel-query-headers', { sentinelQueryHeaders: 'f' }, {}, { sentinelQuery: ETCD }],
  [
    '--sentinel-query-ca',
    { sentinelQueryCa: 'f' },
    { sentinelQuery: ETCD },
    { sentinelQuery: 'https://127.0.0.1:1' },
  ],
  ['--insecure', { insecure: true }, {}, { http: '0.0.0.0:1' }],
  ['--insecure', { insecure: true, http: '0.0.0.0:1' }, { token: 't' }, {}],
  ['--insecure', { insecure: true, raft: '192.0.2.1:2' }, { clusterSecret: 's' }, {}],
])(
  '%s of %j has no effect with %j, but has one with %j',
  (...[flag, option, without, withEffect]) => {
    expect(unused({ ...option, ...without })).toEqual([
      expect.stringContaining(`${flag} has no effect`),
    ])
    expect(unused({ ...option, ...withEffect })).toEqual([])
  },
)

test('reports an option of the file, but neither a default in it nor a variable', () => {
  expect(unused({}, { file: 'etcdUser: "root:secret"\netcdPrefix: /rollcall' })).toEqual([
    'etcdUser in the configuration file has no effect: it applies only to the etcd of --etcd.',
  ])
  expect(unused({}, { env: { ROLLCALL_ETCD_BIN: '/etcd' } })).toEqual([])
})
