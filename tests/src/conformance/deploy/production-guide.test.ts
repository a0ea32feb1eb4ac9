/**
 * An operator follows the production guide on separate machines, and then loses nodes. All commands use
 * the files of `rollcall init`, and the list of servers in `admin.env`. The tests share the cluster,
 * and run in order.
 *
 * @module
 */

import { until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { manualBlocks, manualCommands } from '../../support/deployments.ts'
import { stop } from '../machine.ts'
import { GuideSite, NODES, type Host } from './guide-site.ts'
import { DOCTOR, SLOWLY } from './site.ts'

const AS_ADMIN = 'cd cluster; . ./admin.env'

let site: GuideSite
const units = new Map<Host, Child>()

const admin = (commands: string) => site.run('workstation', `${AS_ADMIN}\n${commands}`)
const attempt = (commands: string) => site.shell('workstation', `${AS_ADMIN}\n${commands}`)
const untilWorks = (commands: string) => until(commands, () => admin(commands), SLOWLY)

async function untilHealthy(): Promise<void> {
  // If `doctor` ignores the check of etcd, it does not report a member without a vote.
  for (const host of NODES)
    await untilWorks(`curl --fail --silent --noproxy '*' 'http://${host}:7070/readyz?catalog=1'`)
  await untilWorks(`rollcall ${DOCTOR.join(' ')}`)
}

/** Repeats a command until it fails with the message. A node needs some seconds to be sure of a cause. */
async function untilFails(command: string, message: RegExp): Promise<void> {
  const fails = async () => {
    expect(await attempt(command)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(message),
    })
    return true
  }
  await until(`${command} fails`, fails, SLOWLY)
}

async function copyTo(host: Host, files: string): Promise<void> {
  await admin(`cp -r ${files} '${site.path(host)}'`)
}

async function startNode(host: Host): Promise<void> {
  const child = site.startUnit(host, 'rollcall')
  units.set(host, child)
  await child.line('that it listens', (line) => line.startsWith('listening on ') || undefined)
}

async function crash(host: Host): Promise<void> {
  await stop(units.get(host) ?? expect.fail(`${host} does not run.`), 'SIGKILL')
}

beforeAll(async () => {
  site = await GuideSite.open()
  await site.run('workstation', manualCommands('2. Create the configuration'))
  for (const host of NODES) {
    await copyTo(host, 'config rollcall.env')
    await site.run(host, manualCommands('3. Start the nodes'))
  }
})

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.log)
  })
})

afterAll(() => site[Symbol.asyncDispose]())

test('before all nodes have started, a write says which nodes are missing', async () => {
  await startNode('node2')
  await untilFails(
    'rollcall kv put early 1',
    /^A new catalog is created when all nodes.* node1:7070 is not available/,
  )
})

test('the cluster passes the check of the guide, and serves its dashboard', async () => {
  await Promise.all([startNode('node1'), startNode('node3')])
  await untilHealthy()
  const [session] = manualBlocks('4. Check the cluster', 'console')
  const commands = [...session.matchAll(/^\$ (.*)$/gm)].map(([, command]) => command).join('\n')
  const output = await site.run(
    'workstation',
    `cd cluster\n${commands.replace('doctor', DOCTOR.join(' '))}`,
  )
  expect(output).toMatch(/^Created hello at revision \d+\..*No risks found/s)
  const page = await admin(
    'curl --fail --silent --noproxy "*" --cacert config/ca.crt https://node1:7070/ui/',
  )
  expect(page).toContain('<html')
  for (const host of NODES) {
    await until(
      `${host} has a backup`,
      () => site.run(host, 'ls /var/backups/rollcall/*.ndjson'),
      SLOWLY,
    )
  }
})

test('an agent registers its machine with the address of its network card', async () => {
  await copyTo('web1', 'agent')
  await site.run('web1', manualCommands('5. Connect agents and teams'))
  site.startUnit('web1', 'rollcall-agent')
  await untilWorks(`rollcall instances infra.machine --json | grep -F '${site.on('web1').address}'`)
})

test('commands work while the first server of the list is down, and doctor names it', async () => {
  await crash('node1')
  await untilWorks('rollcall kv put color green')
  expect(await admin('rollcall kv get color')).toBe('green')
  expect(await admin('rollcall backup /var/tmp/first.ndjson')).toMatch(/^Saved \d+ records/)
  const { code, stdout } = await attempt('rollcall doctor')
  expect({ code, stdout }).toEqual({
    code: 1,
    stdout: expect.stringContaining('https://node1:7070 (ECONNREFUSED)'),
  })
})

test('without a majority, a write fails with the reason of the remaining node, and reads work', async () => {
  await crash('node3')
  await untilFails(
    'rollcall kv put size large',
    /^This node cannot reach a majority.*members recover/,
  )
  expect(await admin('rollcall kv get color')).toBe('green')
  expect(await admin('rollcall instances infra.machine')).toContain('web1')
  const backup = await attempt('rollcall backup /var/tmp/last.ndjson')
  expect(backup).toMatchObject({ code: 0, stderr: expect.stringContaining('possibly stale') })
})

test('the recovery of the manual works with the list of servers, and empty machines join', async () => {
  await admin('rollcall members recover --force')
  await untilWorks('rollcall kv put color blue')
  for (const host of ['node1', 'node3'] as const) {
    await site.run(host, 'rm -r /var/lib/rollcall')
    await startNode(host)
  }
  await untilHealthy()
  expect(await admin('rollcall kv get hello --server https://node1:7070')).toBe('world')
})
