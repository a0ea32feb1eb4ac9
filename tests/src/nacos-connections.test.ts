/**
 * The gRPC clients of Nacos, while one of three nodes and then all of them end and start again.
 *
 * @module
 */

import { freePort, until } from '@rollcall/runtime/testing'
import { NacosClient } from '@rollcall/server/testing'
import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from './support/cluster.ts'

const WEB = { serviceName: 'web' }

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
