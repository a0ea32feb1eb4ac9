import { TcpProxy, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { doAll, put } from '../../testing/engine-contract/storage.ts'
import { etcdOfFile, runEtcdEngine } from '../../testing/etcd/etcd-engines.ts'

const etcd = etcdOfFile('slow-reads')

test('reads a catalog whose first chunk does not arrive in time over a link of 10 Mbit/s', async () => {
  await using link = await TcpProxy.open(new URL(etcd.url).host)
  const engine = await runEtcdEngine({ url: link.url, prefix: etcd.newPrefix(), node: 'n1' })
  const keys = Array.from({ length: 18 }, (_, at) => `key-${10 + at}`)
  for (const key of keys) await doAll(engine, put(key, 'x'.repeat(400_000)))
  await using snapshot = await until('the snapshot begins', () => engine.snapshot())
  link.bytesPerSecond = 1_250_000

  const read: string[] = []
  for await (const page of snapshot.pages()) read.push(...page.map(({ key }) => key))

  expect(read).toEqual(keys)
})
