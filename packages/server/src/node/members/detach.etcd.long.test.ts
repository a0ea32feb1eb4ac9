import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { silentLog, systemClock, systemRandom } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { etcdProgram } from '../../../../../scripts/programs/etcd.mjs'
import { loadConfig } from '../../config/index.ts'
import { AnyMember, readCluster } from '../../engines/etcd/index.ts'
import { FOUND, setUpMember } from '../../engines/etcd/member/testing/member-fixture.ts'
import { openLmdbEngine } from '../../engines/lmdb/index.ts'
import { contentOf, doAll, put } from '../../testing/engine-contract/storage.ts'
import { runEtcdEngine } from '../../testing/etcd/etcd-engines.ts'
import { detachFolder } from './detach.ts'

const SURROUNDINGS = { clock: systemClock, random: systemRandom, log: silentLog }

test('the detached catalog has the keys of the member, but not its queues for locks', async () => {
  const { root, open } = await setUpMember()
  const { config } = loadConfig({ flags: {}, env: {}, readFile: () => '', hostname: 'n1' })
  const member = open()
  await member.begin(FOUND)
  using any = new AnyMember([member.url], systemClock)
  await readCluster(any.ask, config.etcdPrefix, { token: FOUND.token, foundedAtMs: 1 })
  const engine = await runEtcdEngine({ url: member.url, prefix: config.etcdPrefix })
  await doAll(engine, put('k/setting', 'copied'), put('e/lock/1', 'holder'))
  await engine.close()
  await member.close()

  const { previous } = await detachFolder({
    ...SURROUNDINGS,
    config: { ...config, data: root, etcdBin: etcdProgram().path },
  })

  await using detached = await openLmdbEngine({ ...SURROUNDINGS, folder: join(root, 'catalog') })
  expect(await contentOf(detached)).toEqual({ 'k/setting': 'copied' })
  expect(await readdir(previous)).toEqual(['member'])
})
