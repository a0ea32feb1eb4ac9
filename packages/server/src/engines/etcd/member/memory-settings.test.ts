import { expect, test } from 'vitest'
import { collectorVariables, logLimitsOf } from './memory-settings.ts'

const MIB = 1_024 ** 2
const container = (mib: number) => ({ nodeLimitBytes: (mib / 2) * MIB, machineBytes: mib * MIB })

test.for([
  [256, '3.6.18', 2_000],
  [2_048, '3.6.18', 5_096],
  [8_192, '3.7.0', 17_384],
  [65_536, '3.7.0', 21_000],
  [256, '3.5.14', 2_000],
  [256, '3.5.13', 6_000],
] as const)('in a container of %d MiB, etcd %s keeps %d entries', ([mib, version, entries]) => {
  expect(logLimitsOf(container(mib), version)).toEqual({ entries, maxBytes: (mib / 8) * MIB })
})

test("etcd gets a quarter of a container, and of the operator's variables only those for Go", () => {
  const own = { GOMEMLIMIT: '1GiB', GOGC: '50' }
  expect(collectorVariables(container(512), { ETCD_NAME: 'a' })).toStrictEqual({
    GOMEMLIMIT: String(128 * MIB),
  })
  expect(collectorVariables(container(512), own)).toEqual(own)
})
