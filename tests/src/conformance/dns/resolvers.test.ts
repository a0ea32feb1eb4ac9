/**
 * Programs find services through the resolver of their machine. All runs on the loopback of a machine
 * that has no route to any other.
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder, type Child, type TemporaryFolder } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { Machine, rollcall, stop } from '../machine.ts'
import { becomes, inManual, startHaproxy } from '../steps.ts'
import { Switch } from '../switch.ts'
import { commandOf, RESOLVERS, startDnsmasq, UPSTREAM } from './resolvers.ts'

const LARGE = 150
/** As for a managed database, a CNAME leads to the address. */
const OUTSIDE = `listen-address=${UPSTREAM}
local=/example.org/
host-record=primary.example.org,10.8.0.1,fd00::8
cname=db.example.org,primary.example.org
host-record=orders.example.org,127.0.0.3`
const SERVICES = [
  ...Array.from({ length: LARGE }, (_, n) => ({
    Name: 'large',
    ID: `large-${n}`,
    Address: `10.1.0.${n + 1}`,
  })),
  { Name: 'db', Address: 'db.example.org' },
  { Name: 'orders', Address: 'orders.example.org', Port: 9000 },
  { Name: 'alias', Address: 'web.service.rollcall' },
  {
    Name: 'web',
    Address: '10.2.0.1',
    Tags: ['a_b'],
    TaggedAddresses: { lan_ipv6: { Address: 'fd00::2', Port: 80 } },
  },
]

describe.each([0, 30])('with --dns-ttl %d', (ttl) => {
  let folder: TemporaryFolder
  let network: Switch
  let machine: Machine

  const dig = async (...args: string[]) => {
    const command = await commandOf('bind9-dnsutils', 'usr/bin/dig')
    return machine.output([...command, '-r', '@127.0.0.1', ...args])
  }
  const records = async (...args: string[]) =>
    (await dig('+short', ...args)).split('\n').filter(Boolean)
  /** The addresses that the C library gives to a program. */
  const addresses = async (name: string) => {
    const lines = await machine.output(['getent', 'ahostsv4', name])
    return [...new Set(lines.match(/^\S+/gm))]
  }

  beforeAll(async () => {
    folder = await temporaryFolder()
    network = await Switch.open()
    machine = await Machine.open(network, 'client')
    const resolvConf = join(folder.path, 'resolv.conf')
    await writeFile(resolvConf, 'nameserver 127.0.0.1\n')
    await machine.start(['mount', '--bind', resolvConf, '/etc/resolv.conf']).succeed()
    await startDnsmasq(machine, folder.path, OUTSIDE)
    const dns = ['--dns', '127.0.0.1:8600', '--dns-resolver', UPSTREAM, '--dns-ttl', String(ttl)]
    const node = machine.start(rollcall('server', ...dns, '--data', join(folder.path, 'data')))
    await node.line('where it listens', (line) => /^listening on/.exec(line)?.[0])
    const put = ['--next', '--silent', '--fail', '--noproxy', '*', '-X', 'PUT', '--data']
    const url = 'http://127.0.0.1:7070/v1/agent/service/register'
    const calls = SERVICES.flatMap((one) => [...put, JSON.stringify({ Port: 80, ...one }), url])
    await machine.start(['curl', '--fail-early', ...calls.slice(1)]).succeed()
  })

  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => void process.stderr.write(`${machine.log}\n`))
  })

  afterAll(async () => {
    for (const each of [machine, network, folder]) await each[Symbol.asyncDispose]()
  })

  describe.each(Object.entries(RESOLVERS))('behind %s', (_, start) => {
    let resolver: Child

    beforeAll(async () => {
      resolver = await start(machine, folder.path)
      await becomes(() => records('ns.rollcall'), ['127.0.0.1'], 20_000)
    })

    afterAll(() => stop(resolver, 'SIGTERM'))

    test('a large service has 100 of its instances', async () => {
      const name = 'large.service.rollcall'
      const found = await addresses(name)
      expect(found.filter((ip) => ip.startsWith('10.1.0.'))).toHaveLength(100)
      expect(new Set(await records(name, 'SRV')).size).toBe(100)
      expect(new Set(await records('_large._tcp.service.rollcall', 'SRV')).size).toBe(100)
    })

    test('a service with a host name has its addresses, and keeps its SRV record', async () => {
      expect(await addresses('db.service.rollcall')).toEqual(['10.8.0.1'])
      expect(await records('db.service.rollcall', 'AAAA')).toEqual(['fd00::8'])
      expect(await records('db.service.rollcall', 'SRV')).toEqual(['1 256 80 db.example.org.'])
      expect(await addresses('alias.service.rollcall')).toEqual(['10.2.0.1'])
      expect(await records('alias.service.rollcall', 'SRV')).toEqual([
        '1 256 80 web.service.rollcall.',
      ])
    })

    test('a tag, the data centre and a tagged address resolve, and a missing name does not', async () => {
      expect(await records('a_b.web.service.dc1.rollcall')).toEqual(['10.2.0.1'])
      expect(await records('web.service.dc1.dc.rollcall', 'AAAA')).toEqual(['fd00::2'])
      expect(await dig('missing.service.rollcall')).toContain('status: NXDOMAIN')
    })

    test('an address has its name, and an unknown one has none', async () => {
      expect(await dig('-x', '10.2.0.9')).toContain('status: NXDOMAIN')
      expect(await machine.output(['getent', 'hosts', '10.2.0.1'])).toMatch(
        / web\.service\.rollcall$/,
      )
    })
  })

  test('the node refuses outside names, also those of instances', async () => {
    expect(await dig('-p', '8600', 'db.example.org')).toContain('status: REFUSED')
  })

  test('HAProxy reaches an instance with a host name', async () => {
    await writeFile(join(folder.path, 'index.html'), 'orders')
    const serve = ['-m', 'http.server', '--bind', '127.0.0.3', '--directory', folder.path, '9000']
    machine.start(['python3', ...serve])
    const config = join(folder.path, 'haproxy.cfg')
    await writeFile(config, inManual('use/load-balancers.md', 'haproxy'))
    await startHaproxy(machine, config)
    await becomes(() => machine.get('http://127.0.0.1:8080/'), 'orders')
  })
})
