/**
 * The gRPC clients of Nacos, while nodes of a cluster end and start again.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { API_BASE } from '@rollcall/protocol'
import { freePort, until } from '@rollcall/runtime/testing'
import { NacosClient } from '@rollcall/server/testing'
import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../support/cluster.ts'
import { callJson } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'

const WEB = { serviceName: 'web' }
const ORDERS = { dataId: 'orders', group: 'G', tenant: '' }
const ORDERS_KEY = 'nacos/public/G/orders'
/** The history of a configuration has 20 versions. */
const MISSED_CHANGES = 25

type Body = Readonly<Record<string, unknown>>

function portsIn({ serviceInfo }: Body): string {
  const { hosts } = serviceInfo as { hosts: { port: number }[] }
  return String(hosts.map(({ port }) => port).toSorted())
}

test('no subscriber loses the instance of a running client, and each hears of its end', async () => {
  await using cluster = await Cluster.lay()
  const grpc = { a: await freePort(), b: await freePort(), c: await freePort() }
  type Name = keyof typeof grpc
  const names = ['a', 'b', 'c'] as const
  const lists: string[] = []
  const start = (name: Name) =>
    cluster.start(name, { args: ['--nacos-grpc', `127.0.0.1:${grpc[name]}`] })
  const connect = async (name: Name) => {
    const client = await NacosClient.connect({ port: grpc[name] })
    onTestFinished(() => client.destroy())
    return client
  }
  const provide = async (name: Name, port: number) => {
    const client = await connect(name)
    const instance = { ip: '10.0.0.1', port }
    await client.ask('InstanceRequest', { ...WEB, type: 'registerInstance', instance })
    return client
  }
  const subscribe = async (name: Name) => {
    const client = await connect(name)
    const answer = await until(`${name} has met its peers`, async () => {
      const { body } = await client.call('SubscribeServiceRequest', { ...WEB, subscribe: true })
      return body['resultCode'] === 200 ? body : undefined
    })
    lists.push(portsIn(answer))
    client.onPush = ({ type, body }) => {
      if (type === 'NotifySubscriberRequest') lists.push(portsIn(body))
    }
    return client
  }

  await Promise.all(names.map(start))
  await Promise.all([provide('a', 1), provide('b', 2)])
  await cluster.agree()
  await subscribe('c')

  await cluster.node('a').kill9()
  await provide('b', 1)
  await start('a')
  await subscribe('a')
  await cluster.agree()

  await cluster.node('b').stop()
  await Promise.all([cluster.node('a').kill9(), cluster.node('c').kill9()])
  await Promise.all(names.map(start))
  const subscribers = await Promise.all(names.map(subscribe))
  const [dying] = await Promise.all([provide('c', 1), provide('a', 2)])
  await cluster.agree()
  expect(new Set(lists)).toEqual(new Set(['1,2']))

  for (const subscriber of subscribers) subscriber.onPush = undefined
  dying.destroy()
  for (const subscriber of subscribers)
    await subscriber.nextPush('NotifySubscriberRequest', (body) => portsIn(body) === '2')
})

test('a listener that reconnects to a node without a majority gets the content that it has missed', async () => {
  await using nodes = new MemberNodes()
  const port = await freePort()
  await nodes.start('n1', { args: ['--nacos-grpc', `127.0.0.1:${port}`] })
  await nodes.start('n2')
  await nodes.untilVoters('n1', 2)
  for (let version = 0; version <= MISSED_CHANGES; version += 1) {
    await nodes.putSoon('n1', ORDERS_KEY, `version ${version}`)
  }
  await nodes.server('n2').kill9()
  await until('n1 has lost its majority', async () => {
    const { catalog } = await nodes.clusterOf('n1')
    return catalog?.state !== 'ok' || undefined
  })
  const watchers = () => callJson(`${nodes.server('n1').url}${API_BASE}/kv-watchers/${ORDERS_KEY}`)

  await using client = await NacosClient.connect({ port })
  const md5 = createHash('md5').update(JSON.stringify('version 0')).digest('hex')
  const listen = { listen: true, configListenContexts: [{ ...ORDERS, md5 }] }
  expect(await client.ask('ConfigBatchListenRequest', listen)).toMatchObject({ changedConfigs: [] })
  expect(await watchers()).toMatchObject({ watchers: [{ current: false }] })

  await nodes.start('n2')
  expect(await client.nextPush('ConfigChangeNotifyRequest')).toMatchObject({ body: ORDERS })
  const { content } = await client.ask('ConfigQueryRequest', ORDERS)
  expect(content).toBe(JSON.stringify(`version ${MISSED_CHANGES}`))
  expect(await watchers()).toMatchObject({ watchers: [{ current: true }] })
})
