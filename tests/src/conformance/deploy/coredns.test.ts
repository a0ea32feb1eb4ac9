/**
 * A real CoreDNS with the lines of the manual asks a node with the variables of the chart. Both have
 * the addresses of the manual, on a network that has no link to any other.
 *
 * @module
 */

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { manualBlocks, podNodes } from '../../support/deployments.ts'
import { commandOf } from '../dns/resolvers.ts'
import { Machine, rollcall } from '../machine.ts'
import type { AccessEntries } from '../secured-node.ts'
import { becomes } from '../steps.ts'
import { Switch } from '../switch.ts'
import { renderChart } from './chart.ts'
import { ETCD } from './image.ts'
import { createConfiguration, SLOWLY } from './site.ts'

const HEADING = 'Let pods find machines'
const SERVICE_IP = '10.96.0.53'
const POD_IP = '10.244.0.9'

/** Gives a machine a further address, from which it calls `other`. It stands in for kube-proxy. */
async function connect(machine: Machine, own: string, other: string): Promise<void> {
  await machine.start(['ip', 'address', 'add', `${own}/32`, 'dev', 'eth0']).succeed()
  await machine.start(['ip', 'route', 'add', other, 'dev', 'eth0', 'src', own]).succeed()
}

test('a pod finds an instance through CoreDNS, once the access file names its network', async () => {
  const [values, rights = ''] = manualBlocks(HEADING, 'yaml')
  const objects = await renderChart({ values: { ...(parse(values) as object), replicas: 1 } })
  const [node = expect.fail('The chart has no node.')] = podNodes(objects)
  await using folder = await temporaryFolder()
  const path = await createConfiguration(join(folder.path, 'site'), true)
  const file = (name: string) => join(path, name)
  const edit = async (name: string, change: (text: string) => string) =>
    writeFile(file(name), change(await readFile(file(name), 'utf8')))
  const local = (text: string) =>
    text.replaceAll('/etc/rollcall', file('config')).replaceAll('/var/', file('var/'))
  await edit('config/rollcall.yaml', local)
  await writeFile(file('hosts'), `127.0.0.1 localhost\n${SERVICE_IP} ${node.dnsName}\n`)
  await writeFile(file('Corefile'), manualBlocks(HEADING, 'corefile')[0])

  await using network = await Switch.open()
  await using server = await Machine.open(network, node.hostname, file('hosts'))
  await using pod = await Machine.open(network, 'coredns')
  await connect(server, SERVICE_IP, POD_IP)
  await connect(pod, POD_IP, SERVICE_IP)
  const secret = /SECRET=(.*)/.exec(await readFile(file('rollcall.env'), 'utf8'))?.[1] ?? ''
  const env = { ...node.env, ROLLCALL_CLUSTER_SECRET: secret, ROLLCALL_ETCD_BIN: ETCD }
  const started = server.start(rollcall(...node.args.map(local)), env)
  await started.line('where it listens', (line) => /^listening on/.exec(line)?.[0])
  const admin = {
    ROLLCALL_SERVER: `https://${node.dnsName}:7070`,
    ROLLCALL_CA: file('config/ca.crt'),
    ROLLCALL_TOKEN_FILE: file('admin.token'),
  }
  const register = rollcall(
    'register',
    'orders',
    'o-1',
    '--address',
    'http://198.51.100.5:8080',
    '--persistent',
  )
  await until(
    'orders is registered',
    () =>
      server
        .start(register, admin)
        .succeed()
        .then(() => true),
    SLOWLY,
  )

  pod.start([(await findProgram('coredns')).path, '-conf', file('Corefile')])
  const program = await commandOf('bind9-dnsutils', 'usr/bin/dig')
  const dig = (...args: string[]) => pod.output([...program, '-r', '@127.0.0.1', ...args])
  await becomes(() => dig('orders.service.rollcall'), expect.stringContaining('status: REFUSED'))
  await edit('config/access.yaml', (text) => {
    const [old, added] = [text, rights].map((each) => parse(each) as AccessEntries)
    const principals = { ...old?.principals, ...added?.principals }
    return JSON.stringify({ principals, policies: { ...old?.policies, ...added?.policies } })
  })
  await becomes(() => dig('+short', 'orders.service.rollcall'), '198.51.100.5')
  expect(await dig('+short', '+tcp', '_orders._tcp.service.rollcall', 'SRV')).toBe(
    '1 256 8080 c6336405.addr.rollcall.',
  )
})
