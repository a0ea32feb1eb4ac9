import { expect, test } from 'vitest'
import { ProcTree } from '../testing/proc-tree.ts'
import { procReader } from './proc-reader.ts'
import {
  parseCmdline,
  parseEffectiveUid,
  parsePasswd,
  ProcessReader,
  userName,
} from './process-facts.ts'

const PASSWD = `root:x:0:0:root:/root:/bin/bash
toor:x:0:0:again:/root:/bin/sh
www-data:x:33:33:www-data:/var/www:/usr/sbin/nologin
+::::::
broken
`

test('splits arguments, keeps empty ones, and removes zero bytes at the end', () => {
  expect(parseCmdline('srv\0--name\0\0--port\x001\0')).toEqual(['srv', '--name', '', '--port', '1'])
  expect(parseCmdline('nginx: master process nginx\0\0\0\0')).toEqual([
    'nginx: master process nginx',
  ])
  expect(parseCmdline('')).toEqual([])
})

test('reads the effective user of a process, not the user who started it', () => {
  expect(parseEffectiveUid('Name:\tsrv\nUid:\t1000\t33\t33\t33\nGid:\t0\t0\t0\t0\n')).toBe(33)
  expect(parseEffectiveUid('Name:\tsrv\n')).toBeUndefined()
})

test('uses the first name of a uid, and the number without a name', () => {
  const users = parsePasswd(PASSWD)
  expect(userName(0, users)).toBe('root')
  expect(userName(33, users)).toBe('www-data')
  expect(userName(1234, users)).toBe('1234')
  expect(users.size).toBe(2)
})

test('reads all facts of a process, but only the program of its command line', () => {
  using tree = new ProcTree()
  tree.run(7, {
    comm: 'orders-and-invo',
    cmdline: ['/home/ada/orders-and-invoices', '--token', 'x'],
    exe: '/home/ada/orders-and-invoices (deleted)',
    uid: 33,
  })
  tree.write('7/cgroup', '0::/system.slice/orders.service\n')
  const name = 'orders-and-invoices'
  const facts = {
    pid: 7,
    name,
    application: name,
    executable: name,
    user: 'www-data',
    unit: 'orders.service',
    commandLine: '/home/ada/orders-and-invoices --token x',
  }

  expect(read(tree, 7)).toEqual({ ...facts, command: 'orders-and-invoices' })
  expect(read(tree, 7, { withArguments: true })).toEqual({
    ...facts,
    command: '/home/ada/orders-and-invoices --token ***',
  })
})

test.each([
  [['srv', 'hunter2']],
  [['srv', '-p', 'hunter2']],
  [['srv', '-phunter2']],
  [['srv', '--login', 'app/hunter2']],
  [['srv', '--db=app:hunter2']],
  [['srv', '--env', 'PW=hunter2']],
  [['srv', '{"pw": "hunter2"}']],
  [['srv', '/run/hunter2/socket']],
  [['sh', '-c', 'echo hunter2 | srv']],
  [['hunter2']],
  [['node app.js hunter2']],
])('does not publish the arguments %j unless requested', (cmdline) => {
  using tree = new ProcTree()
  // Like a process that sets its title, of which the kernel uses the first bytes as the name.
  const comm = cmdline.join(' ').startsWith('hunter2') ? 'srv' : cmdline.join(' ').slice(0, 15)
  tree.run(7, { comm, cmdline, exe: '/srv/hunter2/bin/srv' })

  expect(JSON.stringify({ ...read(tree, 7), commandLine: undefined })).not.toContain('hunter')
})

test('omits facts that cannot be read', () => {
  using tree = new ProcTree()
  tree.run(7, { comm: 'srv' })
  tree.run(8, {})

  expect(read(tree, 7)).toEqual({ pid: 7, name: 'srv', application: 'srv' })
  expect(read(tree, 8)).toBeUndefined()
  expect(read(tree, 9)).toBeUndefined()
})

function read(tree: ProcTree, pid: number, { withArguments = false } = {}) {
  const proc = procReader(tree.root)
  return new ProcessReader({ proc, state: proc, withArguments }).read(pid, parsePasswd(PASSWD))
}
