import { expect, test } from 'vitest'
import { FIELDS } from './fields.ts'

const named = (key: string) => FIELDS.find((field) => field.key === key)

test('derives the names of an option from its key', () => {
  expect(named('logLevel')).toMatchObject({
    flagName: '--log-level',
    placeholder: 'LEVEL',
    envName: 'ROLLCALL_LOG_LEVEL',
    form: 'one of error, warn, info, debug',
    defaultText: 'info',
  })
})

test('gives limits a variable and no flag', () => {
  const field = named('limits.heartbeatsBodyMaxBytes')
  expect(field).toMatchObject({
    envName: 'ROLLCALL_LIMITS_HEARTBEATS_BODY_MAX_BYTES',
    defaultValue: 4_194_304,
    unit: 'bytes',
  })
  expect(field).not.toHaveProperty('flagName')
})

test('has every option in the order of the reference', () => {
  const flags = FIELDS.flatMap(({ flagName }) => flagName ?? [])
  const contract =
    '--id --http --data --env --zone --peers --sites --zone-services --zone-hide-after-ms --advertise --engine --raft --join --etcd-bin --etcd-quota-bytes --etcd --etcd-prefix --etcd-user --etcd-ca --etcd-cert --etcd-key --root-name --cluster-secret --old-cluster-secret --token --access --trusted-proxies --call-networks --tls-cert --tls-key --tls-client-ca --tls-allow-plain --origins --insecure --log-level --stop-delay --audit-log --backup-dir --backup-every --backup-keep --dns --dns-domain --dns-ttl --dns-rate --dns-answers --dns-resolver --nacos-grpc --nacos-updates-expire --consul-int32-folder --sentinel-store --sentinel-query --sentinel-query-headers --sentinel-query-ca'
  expect(flags).toEqual(contract.split(' '))
})

test('has the limits of the contract, with its defaults', () => {
  const limits = FIELDS.filter(({ key }) => key.startsWith('limits.'))
  const defaults = limits.map(({ path, defaultValue }) => [path[1], defaultValue])
  expect(Object.fromEntries(defaults)).toEqual({
    bodyMaxBytes: 1_048_576,
    heartbeatsBodyMaxBytes: 4_194_304,
    catalogBodyMaxBytes: 2_097_152,
    restoreBodyMaxBytes: 8_589_934_592,
    instancesMax: 2_000_000,
    persistentMax: 100_000,
    checkSocketsMax: 8_192,
    consumersMax: 100_000,
    tombstonesMax: 1_000_000,
    watchersMax: 50_000,
    watcherQueueMaxChanges: 1_000,
    watcherQueueMaxBytes: 1_048_576,
    changeRingSize: 100_000,
    resourceHistoryKeepMs: 7_776_000_000,
    resourceHistoryMaxBytes: 33_554_432,
    timelineKeepMs: 86_400_000,
    timelineMaxBytes: 67_108_864,
    auditMaxBytes: 268_435_456,
    waitMaxMs: 300_000,
    pageMax: 1_000,
    connectionsMax: 65_536,
    unreadMaxBytes: 134_217_728,
    defaultTtlMs: 90_000,
  })
})

test.each(FIELDS)('describes $key and the cost of changing it', (field) => {
  expect(field.description).toMatch(/^[A-Z].*\.$/)
  expect(field.form).not.toContain('undefined')
  expect(field.defaultText).not.toBe('undefined')
  const isQuantity = field.kind === 'integer'
  expect(Object.keys(field.costs)).toEqual(isQuantity ? ['raising', 'lowering'] : ['changing'])
  expect(field.unit !== undefined).toBe(isQuantity)
  expect(field.placeholder === undefined).toBe(
    field.kind === 'boolean' || field.flagName === undefined,
  )
})

test('has a different variable for each field', () => {
  const names = FIELDS.map(({ envName }) => envName)
  expect(new Set(names).size).toBe(names.length)
})
