import { status as STATUS } from '@grpc/grpc-js'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { contentOf, doAll, put } from '../../testing/engine-contract/storage.ts'
import { etcdOfFile, runEtcdEngine } from '../../testing/etcd/etcd-engines.ts'
import { EtcdProxy } from '../../testing/etcd/etcd-proxy.ts'

const NO_ANSWER = { code: STATUS.UNAVAILABLE, details: 'etcdserver: request timed out' }
const etcd = etcdOfFile('preference')

test('a node uses the tunnel while its own member fails, and then returns', async () => {
  const own = await EtcdProxy.before(etcd.url)
  onTestFinished(() => own[Symbol.asyncDispose]())
  const engine = await runEtcdEngine({ url: own.url, tunnel: etcd.url, prefix: etcd.newPrefix() })
  own.decide = () => NO_ANSWER
  await until('the tunnel carries a write', () => doAll(engine, put('during', '')))

  let hasReturned = false
  own.decide = ({ bytes }) => {
    hasReturned ||= bytes.includes('afterwards')
    return 'pass'
  }
  await until('the own member carries a write', async () => {
    await doAll(engine, put('afterwards', ''))
    return hasReturned || undefined
  })

  expect(await contentOf(engine)).toEqual({ during: '', afterwards: '' })
})
