import { silentLog, systemClock, systemRandom } from '@rollcall/runtime'
import { afterAll, beforeAll } from 'vitest'
import { runEngineContract } from '../../testing/engine-contract/engine-contract.ts'
import { ETCD_VERSIONS, EtcdMembers, UNDER_TEST } from '../../testing/etcd/etcd-members.ts'
import { openEtcdEngine } from './index.ts'

const never = new AbortController().signal
let etcd: EtcdMembers | undefined
let homes = 0

beforeAll(async () => {
  etcd = await EtcdMembers.start(UNDER_TEST)
})

afterAll(async () => {
  await etcd?.[Symbol.asyncDispose]()
})

runEngineContract({
  name: `etcd ${ETCD_VERSIONS[UNDER_TEST.release]} of ${UNDER_TEST.members}`,
  keeps: true,
  leasesRest: false,
  lateMs: 1_500,
  storage: async () => {
    homes += 1
    const prefix = `/test/${homes}`
    const options = { prefix, node: 'n1', clock: systemClock, random: systemRandom, log: silentLog }
    const access = { endpoints: etcd?.endpoints ?? [] }
    return await Promise.resolve({
      open: (startRevision = 0) => openEtcdEngine({ ...options, access, startRevision }),
      elapse: async (ms: number) => {
        await systemClock.sleep(ms, never)
      },
    })
  },
})
