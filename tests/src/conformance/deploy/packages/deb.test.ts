/**
 * An operator follows the production guide with the deb packages, upgrades them and removes them. The
 * tests share the cluster, and run in order.
 *
 * @module
 */

import { join } from 'node:path'
import { until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { prefixOf } from '../../../../../scripts/programs/node-versions.mjs'
import { setUpPrograms } from '../../../../../scripts/setup.mjs'
import { manualBlocks, manualCommands } from '../../../support/deployments.ts'
import { run } from '../../programs.ts'
import { SLOWLY } from '../site.ts'
import {
  INCLUDED_ETCD,
  NODES,
  PackageSite,
  SET_UP_WITHIN_MS,
  upgradeBlock,
} from './package-site.ts'

const [INSTALL_SERVER, INSTALL_COMMAND = 'false'] = manualBlocks('1. Install', 'sh')
const NODE = '/usr/lib/rollcall/node/bin/node'
/** A program that listens at the port in its argument. */
const WEB_SERVER = `${NODE} -e 'http.createServer((_, out) => out.end()).listen(process.argv[1])'`
const SECRETS_AND_DATA = `find /etc/rollcall /var/lib/rollcall /var/backups/rollcall -type f \\
  -exec sha256sum {} + -printf '%p %u %g %m\\n' | sort`

let site: PackageSite

/** Returns the pids of the nodes, and then that of the agent. */
function mainPids(): Promise<string[]> {
  return Promise.all([
    ...NODES.map((host) => site.on(host).property('rollcall', 'MainPID')),
    site.on('web1').property('rollcall-agent', 'MainPID'),
  ])
}

async function untilEtcdRestarts(host: string): Promise<string> {
  const before = await site.on(host).etcdProcesses()
  await site.on(host).run(`kill -KILL ${Number.parseInt(before, 10)}`)
  const restarted = async () => {
    const now = await site.on(host).etcdProcesses()
    return Number.parseInt(now, 10) === Number.parseInt(before, 10) ? undefined : now
  }
  const after = await until('the node restarts its etcd', restarted, SLOWLY)
  await site.untilReady([host])
  return after
}

beforeAll(async () => {
  site = await PackageSite.open()
  await site.build(1, ['deb'])
  await site.build(2, ['deb'])
  await site.boot([...NODES, 'web1', 'workstation'])
}, SET_UP_WITHIN_MS)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => site.printJournals())
})

afterAll(() => site[Symbol.asyncDispose]())

test('the packages install without a network, start nothing, and expose neither node nor etcd', async () => {
  for (const host of NODES) await site.on(host).run(`cd /mnt/1\n${INSTALL_SERVER}`)
  for (const host of ['web1', 'workstation'])
    await site.on(host).run(`cd /mnt/1\n${INSTALL_COMMAND}`)
  const node = site.on('node1')
  for (const unit of ['rollcall', 'rollcall-agent', 'rollcall-sentinel-fetch']) {
    expect(await node.property(unit, 'UnitFileState')).toBe('disabled')
    expect(await node.property(unit, 'ActiveState')).toBe('inactive')
  }
  const commands = 'for name in rollcall raftd node npm etcd; do command -v $name || true; done'
  expect(await node.run(commands)).toBe('/usr/bin/rollcall\n/usr/bin/raftd')
  expect(
    await node.run('stat -c "%U %a" /etc/rollcall /var/lib/rollcall /var/backups/rollcall'),
  ).toBe('root 755\nrollcall 700\nrollcall 700')
  expect(await site.on('web1').run('find /usr/lib/rollcall -name etcd')).toBe('')
})

test('a deb has a long description and changelogs', async () => {
  const inspect = (how: string) => site.on('node1').run(`dpkg-deb ${how} /mnt/1/rollcall_*.deb`)
  expect(await inspect('--field')).toMatch(/^Description: .+\n +Services register/m)
  const files = await inspect('--contents')
  for (const name of ['changelog.gz', 'changelog.Debian.gz'])
    expect(files).toContain(`/usr/share/doc/rollcall/${name}`)
})

test('three nodes and an agent end with a clean doctor', async () => {
  await site.on('workstation').run(`cd /mnt\n${manualCommands('2. Create the configuration')}`)
  // This program only claims to be Debian's etcd, so a member that ran it would fail.
  await site.on('node1').run(`
    printf '#!/bin/sh\\necho "etcd Version: 3.4.23"\\n' > /usr/local/bin/etcd
    chmod 0755 /usr/local/bin/etcd`)
  for (const host of NODES) {
    const copy = 'cp -r /mnt/cluster/config /mnt/cluster/rollcall.env .'
    await site.on(host).run(`${copy}\n${manualCommands('3. Start the nodes')}`)
  }
  await site.untilReady()
  await site
    .on('web1')
    .run(`cp -r /mnt/cluster/agent .\n${manualCommands('5. Connect agents and teams')}`)
  await site.untilWorks('rollcall instances infra.machine | grep web1')
  await site.untilWorks('rollcall doctor')
  const [session] = manualBlocks('4. Check the cluster', 'console')
  const commands = [...session.matchAll(/^\$ (.*)$/gm)].map(([, command]) => command).join('\n')
  expect(await site.admin(commands)).toMatch(/^Created hello at revision \d+\..*No risks found/s)
  expect(await site.admin('curl -fsS --cacert config/ca.crt https://node1:7070/ui/')).toContain(
    '<html',
  )
  expect(await site.on('node1').etcdProcesses()).toContain(INCLUDED_ETCD)
})

test('a reload works without the program kill, and keeps the processes', async () => {
  const before = await mainPids()
  await site.on('web1').run('test ! -e /usr/bin/kill; systemctl reload rollcall-agent')
  await site.on('node1').run('systemctl reload rollcall')
  const logged = () => site.on('node1').run('journalctl --unit rollcall | grep -w reloaded')
  await until('the node logs the reload', logged, SLOWLY)
  expect(await mainPids()).toEqual(before)
})

test('the agent recognizes "rollcall register", and waits until it has registered its program', async () => {
  // No registry listens at this port. The agent would otherwise list each program under its unit.
  const register = 'rollcall register orders --port 8081 --server 127.0.0.1:1'
  await site.on('web1').run(`
    systemd-run --unit orders ${register} -- ${WEB_SERVER} 8081
    curl --retry 60 --retry-delay 1 --retry-all-errors --silent http://web1:8081
    systemd-run --unit billing ${WEB_SERVER} 8082`)
  await site.untilWorks('rollcall instances billing | grep 8082')
  expect(await site.admin('rollcall services')).not.toContain('orders')
  await site.on('web1').run('systemctl stop orders')
})

test("a check under the agent's unit runs a script in /home, and uses the machine's /tmp", async () => {
  await site.on('web1').run(`
    mkdir /home/shop
    printf '#!/bin/sh\\ntest -e /tmp/shop-ready && mktemp\\n' > /home/shop/check
    chmod 0755 /home/shop /home/shop/check
    touch /tmp/shop-ready
    echo 'rules: [{ match: { port: 8085 }, name: shop, checks: [{ command: [/home/shop/check] }] }]' > /etc/rollcall/agent.yaml
    echo ROLLCALL_AGENT_CONFIG=/etc/rollcall/agent.yaml >> /etc/rollcall/agent.env
    systemctl restart rollcall-agent
    systemd-run --unit shop ${WEB_SERVER} 8085`)
  await site.untilWorks('rollcall instances shop | grep 8085 | grep -w up')
})

test('a backup to another folder names ReadWritePaths, and works with the drop-in of the manual', async () => {
  const node = site.on('node3')
  await node.run(`
    echo ROLLCALL_BACKUP_DIR=/srv/backups >> /etc/rollcall/rollcall.env
    systemctl restart rollcall`)
  await site.untilWorks('rollcall doctor | grep ReadWritePaths')
  const [dropIn] = manualBlocks('Write to another folder', 'sh', ['docs/reference/deploy.md'])
  await node.run(`${dropIn}\nsystemctl restart rollcall`)
  await until('a backup is written', () => node.run('ls /srv/backups/*.ndjson'), SLOWLY)
  await node.run(`
    sed -i /ROLLCALL_BACKUP_DIR/d /etc/rollcall/rollcall.env
    rm -r /etc/systemd/system/rollcall.service.d
    systemctl daemon-reload
    systemctl restart rollcall`)
  await site.untilReady()
})

test('a member keeps the included etcd when another one is installed on the PATH', async () => {
  await site.on('node2').run(`cp ${INCLUDED_ETCD} /usr/local/bin/; systemctl restart rollcall`)
  await site.untilReady()
  expect(await site.on('node2').etcdProcesses()).toContain(INCLUDED_ETCD)
})

test('an upgrade restarts nothing, and the running processes keep working', async () => {
  const before = await mainPids()
  for (const host of NODES) {
    expect(await site.on(host).run('apt install /mnt/2/rollcall-server_*.deb')).toContain(
      'rollcall.service still runs the previous release',
    )
  }
  await site.on('web1').run('apt install /mnt/2/rollcall_*.deb')
  expect(await site.on('node1').run(`readlink /proc/${before[0]}/exe`)).toMatch(/\(deleted\)$/)
  expect(await site.on('node1').etcdProcesses()).toMatch(/\(deleted\)$/)
  // These are notes, so `doctor` succeeds.
  expect(await site.untilWorks('rollcall doctor 2>&1')).toContain('(Rollcall, Node.js, etcd')
  await site.untilWorks('rollcall doctor 2>&1 | grep "The agent on web1 still runs"')

  expect(await untilEtcdRestarts('node1')).toMatch(new RegExp(`^\\d+ ${INCLUDED_ETCD}$`))
  await site.untilWorks('rollcall kv put color green')
  await site.on('web1').run(`systemd-run --unit search ${WEB_SERVER} 8083`)
  await site.untilWorks('rollcall instances search | grep 8083')
  expect(await site.admin('rollcall instances billing')).toContain('8082')
  expect(await mainPids()).toEqual(before)
})

test('an agent names a node whose files were replaced, and omits its raft port', async () => {
  await site
    .on('node2')
    .run(`cp -r /mnt/cluster/agent .\n${manualCommands('5. Connect agents and teams')}`)
  await site.untilWorks('rollcall instances rollcall | grep node2:7070')
  expect(await site.admin('rollcall services')).not.toContain('etcd')
})

test('a command from before the upgrade starts the new Node.js, which ends its orphans', async () => {
  const web = site.on('web1')
  // systemd would otherwise end the orphans itself.
  await web.run(`
    systemd-run --unit job -p KillMode=process -p EnvironmentFile=/etc/rollcall/agent.env \\
      rollcall register job --port 8084 -- sh -c 'setsid sleep 1000 & echo $! > /run/orphan; wait'`)
  const orphan = await until('the job runs', () => web.run('grep . /run/orphan'))
  await web.run('dpkg --install /mnt/2/rollcall_*.deb')
  expect(await web.run(`cat /proc/${orphan}/comm`)).toBe('sleep')
  await web.run(`kill -KILL ${await web.property('job', 'MainPID')}`)
  await until('the orphan has ended', () => web.run(`test ! -e /proc/${orphan}`))
})

test('the commands of the guide to upgrades bring a node to the new files', async () => {
  await site.on('node1').run(`cd /mnt/2\n${upgradeBlock('A cluster').replace('-1_', '-2_')}`)
  const pid = await site.on('node1').property('rollcall', 'MainPID')
  expect(await site.on('node1').run(`readlink /proc/${pid}/exe`)).toBe(NODE)
  expect(await site.untilWorks('rollcall doctor')).toContain('No risks found')
})

test('a node runs on Node.js 24 with the drop-in of the manual, and keeps its data and its etcd', async () => {
  const node = site.on('node3')
  const program = async () =>
    node.run(`readlink /proc/${await node.property('rollcall', 'MainPID')}/exe`)
  setUpPrograms(['node-24'])
  await run(['cp', '-a', `${prefixOf('node-24')}/.`, join(site.shared, 'node-24')])
  await node.run('cp -a /mnt/node-24/bin/node /usr/local/bin/; cp -a /mnt/node-24/lib /usr/local/')
  const [dropIn] = manualBlocks('Run a node on Node.js 24', 'sh', ['docs/reference/deploy.md'])

  await node.run(`${dropIn}\nsystemctl restart rollcall`)
  await site.untilReady()
  expect(await program()).toBe('/usr/local/bin/node')
  expect(await node.etcdProcesses()).toContain(INCLUDED_ETCD)
  expect(await site.admin('rollcall kv get color --server https://node3:7070')).toBe('green')
  expect(await site.untilWorks('rollcall doctor')).toContain('No risks found')

  await node.run(`
    rm -r /etc/systemd/system/rollcall.service.d
    systemctl daemon-reload
    systemctl restart rollcall`)
  await site.untilReady()
  expect(await program()).toBe(NODE)
})

test('a removal stops the node, a purge keeps data and secrets, and the node returns with them', async () => {
  const node = site.on('node3')
  await node.run('apt-get remove --yes rollcall-server')
  expect(await node.property('rollcall', 'ActiveState')).toBe('inactive')
  const kept = await node.run(SECRETS_AND_DATA)
  expect(kept).toMatch(/\/etc\/rollcall\/tls\.key root rollcall 640/)
  expect(kept).toMatch(/\/var\/lib\/rollcall\/\S+\.wal rollcall/)
  await node.run('apt-get purge --yes rollcall-server')
  expect(await node.run(SECRETS_AND_DATA)).toBe(kept)
  expect(await node.run('find /usr /etc/systemd -name "rollcall*" -o -name raftd')).toBe('')

  await node.run('apt install /mnt/2/rollcall-server_*.deb; systemctl enable --now rollcall')
  await site.untilReady()
  expect(await site.admin('rollcall kv get color --server https://node3:7070')).toBe('green')
})

test("the agent's package does not take the place of a node", async () => {
  const node = site.on('node1')
  const pid = await node.property('rollcall', 'MainPID')
  await expect(node.run('apt-get install --yes /mnt/2/rollcall_*.deb')).rejects.toThrow(
    'has the package rollcall-server, which includes the command and the agent',
  )
  expect(await node.property('rollcall', 'MainPID')).toBe(pid)
  expect(await node.run('dpkg --audit; dpkg --verify rollcall-server; apt-get -qq check')).toBe('')
})

test("an agent's machine gets the server's package after a removal", async () => {
  const web = site.on('web1')
  const install = 'apt-get install --yes /mnt/2/rollcall-server_*.deb'
  await expect(web.run(install)).rejects.toThrow('has the package rollcall. Remove it')
  await web.run(`
    apt-get remove --yes rollcall
    useradd --system --no-user-group rollcall
    ln -s /bin/false /usr/local/bin/rollcall`)

  expect(await web.run(install)).toContain('/usr/local/bin/rollcall hides the command')

  await web.run('rm /usr/local/bin/rollcall; systemctl enable --now rollcall-agent')
  await site.untilWorks('rollcall instances billing | grep 8082')
  expect(await web.run('dpkg --search /usr/bin/rollcall')).toMatch(/^rollcall-server:/)
})
