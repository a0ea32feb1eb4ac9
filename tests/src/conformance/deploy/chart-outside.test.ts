/**
 * Two releases of the chart, with the values of the manual, serve machines outside their clusters and
 * link their sites. The nodes run in the image with the commands of their pods. A name in a hosts file
 * stands in for each load balancer, and keeps the address of a caller as the policy `Local` does.
 */

import { appendFile, copyFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder, until, type TemporaryFolder } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { manualBlocks, manualCommands, objectIn, podNodes } from '../../support/deployments.ts'
import { run } from '../programs.ts'
import { renderChart } from './chart.ts'
import { buildImage, type Image } from './image.ts'
import { Network, stop, type Machine } from './network.ts'
import { createConfiguration, Site, SLOWLY } from './site.ts'

const OUTSIDE = 'Serve machines outside the cluster'
const LINK = 'Link a second site'
const PUBLIC_NAME = 'registry.example.org'
/** Registers `orders-8080` with a check of its own address, as each replica of a Spring application does. */
const CONSUL_CLIENT = `
const [token, address] = process.argv.slice(1)
http.createServer((_, response) => response.end()).listen(8080)
const Check = { HTTP: 'http://' + address + ':8080/', Interval: '1s' }
const body = JSON.stringify({ Name: 'orders', ID: 'orders-8080', Address: address, Port: 8080, Check })
const request = { method: 'PUT', headers: { 'x-consul-token': token }, body }
fetch('https://${PUBLIC_NAME}:7070/v1/agent/service/register', request)
  .then(async (answer) => console.log(answer.status, await answer.text()))`

let folder: TemporaryFolder
let image: Image
let east: Site
let west: Site

beforeAll(async () => {
  folder = await temporaryFolder()
  image = await buildImage(folder.path)
  east = await openSite('east')
  west = await openSite('west', east)
  for (const { parts } of [east, west]) await run(['chown', '-R', image.user, parts.path])
  for (const site of [east, west]) await Promise.all(site.parts.nodes.map((one) => site.start(one)))
  await publishInside()
}, 900_000)

afterAll(async () => {
  for (const each of [west, east, folder]) await each[Symbol.asyncDispose]()
})

/** Returns the values in a section of the manual. They are those of the east. */
function valuesIn(heading: string, site: string): object {
  const [text] = manualBlocks(heading, 'yaml')
  const swapped = text.replaceAll(/east|west/g, (name) => (name === 'east' ? 'west' : 'east'))
  return parse(site === 'east' ? text : swapped) as object
}

async function openSite(name: string, first?: Site): Promise<Site> {
  const values = { ...valuesIn(OUTSIDE, name), ...valuesIn(LINK, name) }
  const objects = await renderChart({ values })
  expect(objectIn(objects, 'Service', 'rollcall').spec).toMatchObject({
    externalTrafficPolicy: 'Local',
  })
  const path = await createConfiguration(join(folder.path, name), true, manualCommands(OUTSIDE))
  // Linked sites need the same cluster secret.
  if (first) await copyFile(join(first.parts.path, 'rollcall.env'), join(path, 'rollcall.env'))
  const network = await Network.open(image, join(path, 'hosts'), first?.parts.network)
  const workstation = await network.add('workstation')
  return new Site({ image, path, nodes: podNodes(objects), network, workstation })
}

/** Both clusters use the same names for their own pods. */
async function publishInside(): Promise<void> {
  for (const site of [east, west]) await site.publish()
}

async function publishAll(): Promise<void> {
  await publishInside()
  const lines = Object.entries({ east, west }).flatMap(([name, { running }]) =>
    [...running].map(([pod, { machine }]) => `${machine.address} ${pod}.${name}.example.org\n`),
  )
  const entry = `${east.running.get('rollcall-0')?.machine.address} ${PUBLIC_NAME}\n`
  for (const { parts } of [east, west])
    await appendFile(join(parts.path, 'hosts'), [...lines, entry].join(''))
}

async function untilUp(site: Site, service: string, count: number): Promise<void> {
  const hasAll = async () => {
    const text = await site.rollcall(['instances', service])
    if (text.match(/ up /g)?.length === count) return true
    throw new Error(text)
  }
  await until(`${count} instances of ${service} are up`, hasAll, { ...SLOWLY, withinMs: 120_000 })
}

async function registerFrom(machine: Machine): Promise<string> {
  const { path } = east.parts
  const token = (await readFile(join(path, 'admin.token'), 'utf8')).trim()
  const child = machine.launch({
    command: ['node', '--eval', CONSUL_CLIENT, token, machine.address],
    env: { NODE_EXTRA_CA_CERTS: '/etc/rollcall/ca.crt' },
    mounts: { '/etc/rollcall': join(path, 'config') },
  })
  return child.line('the answer to its registration', (line) => line.trim())
}

test('if only one site reaches the other, both name the cause', async () => {
  const lines = [...west.running].map(
    ([pod, { machine }]) => `${machine.address} ${pod}.west.example.org\n`,
  )
  await appendFile(join(east.parts.path, 'hosts'), lines.join(''))
  for (const site of [east, west]) {
    const warned = () =>
      [...site.running.values()].find(({ child }) => child.output.includes('has never answered'))
    await until('a node warns', warned, { withinMs: 120_000 })
    await expect(site.rollcall(['doctor'])).rejects.toThrow(/has not been copied yet.*--peers/)
  }
})

test('two machines register the same id, and both sites list them', async () => {
  await publishAll()
  for (const name of ['vm1', 'vm2'])
    expect(await registerFrom(await east.parts.network.add(name))).toBe('200')

  for (const site of [east, west]) await untilUp(site, 'orders', 2)
})

test('the link outlasts a pod that returns at a new address', async () => {
  const { node, child } = west.running.get('rollcall-1') ?? expect.fail('It does not run.')
  await stop(child, 'SIGTERM')
  await west.start(node)
  await publishAll()
  const address = 'http://10.77.0.200:80'
  await west.rollcall(['register', 'billing', 'b', '--address', address, '--persistent'])

  await untilUp(east, 'billing', 1)
  for (const site of [east, west]) {
    const doctor = () => site.rollcall(['doctor', '--ignore', 'etcd'])
    await until('doctor finds no risk', doctor, { ...SLOWLY, withinMs: 120_000 })
  }
})
