/**
 * Works in rounds. In each round, it looks `orders` up through each protocol, and sends one order to
 * every address that it is offered. It then prints the number of orders that got no answer.
 *
 * @module
 */

import type { SrvRecord } from 'node:dns'
import { lookup, Resolver } from 'node:dns/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { connect } from '@rollcall/client'
import { offerOf } from '@rollcall/protocol'

const PAUSE_MS = 300
const ANSWER_WITHIN_MS = 3_000

const orders = connect().service('orders')
const resolver = new Resolver()
resolver.setServers([`${(await lookup('node1')).address}:8600`])

async function read<T>(url: string): Promise<T> {
  return (await (await fetch(url, { headers: { accept: 'application/json' } })).json()) as T
}

/** Each returns a list of `HOST:PORT`. */
const LOOK_UPS: Record<string, () => Promise<string[]>> = {
  async sdk() {
    const [offered = []] = offerOf(await orders.instances())
    return offered.flatMap(({ addresses }) => addresses.map((address) => new URL(address).host))
  },
  async dns() {
    const records = await resolver.resolveSrv('orders.service.rollcall')
    const placesOf = async ({ name, port }: SrvRecord): Promise<string[]> => {
      const hosts = name.endsWith('.rollcall') ? await resolver.resolve4(name) : [name]
      return hosts.map((host) => `${host}:${port}`)
    }
    return (await Promise.all(records.map(placesOf))).flat()
  },
  async consul() {
    type Entry = { Node: { Address: string }; Service: { Address: string; Port: number } }
    const entries = await read<Entry[]>('https://node2:7070/v1/health/service/orders?passing')
    return entries.map(({ Node, Service }) => `${Service.Address || Node.Address}:${Service.Port}`)
  },
  async eureka() {
    type Answer = {
      application: { instance: { status: string; hostName: string; port: { $: number } }[] }
    }
    const { application } = await read<Answer>('https://node3:7070/eureka/apps/ORDERS')
    return application.instance
      .filter(({ status }) => status === 'UP')
      .map(({ hostName, port }) => `${hostName}:${port.$}`)
  },
  async nacos() {
    const url = 'https://node1:7070/nacos/v1/ns/instance/list?serviceName=orders&healthyOnly=true'
    const { hosts } = await read<{ hosts: { ip: string; port: number }[] }>(url)
    return hosts.map(({ ip, port }) => `${ip}:${port}`)
  },
}

for (let round = 0; ; round += 1) {
  let failures = 0
  for (const [protocol, lookUp] of Object.entries(LOOK_UPS)) {
    const send = async (place: string): Promise<string> => {
      const signal = AbortSignal.timeout(ANSWER_WITHIN_MS)
      return (await fetch(`http://${place}/order?round=${round}&by=${protocol}`, { signal })).text()
    }
    const results = await Promise.allSettled((await lookUp()).map(send))
    failures += results.filter(({ status }) => status === 'rejected').length
  }
  process.stdout.write(`${failures}\n`)
  await pause(PAUSE_MS)
}
