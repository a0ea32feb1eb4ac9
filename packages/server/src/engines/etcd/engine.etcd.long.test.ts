import { silentLog, systemClock, systemRandom } from '@rollcall/runtime'
import { afterAll, beforeAll } from 'vitest'
import { etcdProgram } from '../../../../../scripts/programs/etcd.mjs'
import { runEngineContract } from '../../testing/engine-contract/engine-contract.ts'
import { EtcdMembers } from '../../testing/etcd/etcd-members.ts'
import { openEtcdEngine } from './index.ts'

const never = new AbortController().signal
/** `npm run soak -- etcd` also runs the contract on three members. */
const MEMBERS = Number(process.env['TEST_ETCD_MEMBERS'] ?? 1)

let etcd: EtcdMembers | undefined
let homes = 0

beforeAll(async () => {
  etcd = await EtcdMembers.start({ members: MEMBERS })
})

afterAll(async () => {
  await etcd?.[Symbol.asyncDispose]()
})

runEngineContract({
  name: `etcd ${etcdProgram().version} of ${MEMBERS}`,
  keeps: true,
  leasesRest: false,
  lateMs: 1_500,
  storage: async () => {
    homes += 1
    const prefix = `/test/${homes}`
    const options = { prefix, node: 'n1', clock: systemClock, random: systemRandom, log: silentLog }
    const access = { endpoints: etcd?.endpoints ?? [] }
    return await Promise.resolve({
      open: (startRevision = 0) =>
        openEtcdEngine({ ...options, access, startRevision, isLasting: () => true }),
      elapse: async (ms: number) => {
        await systemClock.sleep(ms, never)
      },
    })
  },
})
