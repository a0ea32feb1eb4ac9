import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { ProcTree } from '../testing/proc-tree.ts'
import { procReader, type ProcReader } from './proc-reader.ts'
import { SocketScanner, type SocketScan } from './socket-scanner.ts'

const LOOPBACK_8080 = '0100007F:1F90'
const ANY_8081 = '00000000:1F91'
const ANY6_8080 = '00000000000000000000000000000000:1F90'

const OPTIONS = {
  breathe: () => Promise.resolve(),
  withArguments: false,
  state: procReader('/nonexistent'),
}

/** Counts the listed folders of open files, which are the cost of a walk. */
function setUp(root: string) {
  const walked: string[] = []
  const proc: ProcReader = {
    ...procReader(root),
    names: (path) => {
      if (path.endsWith('/fd')) walked.push(path)
      return procReader(root).names(path)
    },
  }
  const users = () => new Map([[33, 'www']])
  return { scanner: new SocketScanner({ ...OPTIONS, proc, users }), walked }
}

function owners({ sockets }: SocketScan) {
  return sockets.map(({ port, address, process }) => [port, address, process.pid, process.name])
}

test('finds each socket with its process, in order of port and address', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [
    [ANY_8081, '11'],
    [LOOPBACK_8080, '12'],
  ])
  tree.listen('tcp6', [[ANY6_8080, '13']])
  tree.run(100, { comm: 'api', exe: '/opt/api', uid: 33, sockets: ['99', '12', '13'] })
  tree.run(200, { comm: 'web', sockets: ['11'] })
  const { scanner } = setUp(tree.root)

  const scan = await scanner.scan()

  expect(owners(scan)).toEqual([
    [8080, '127.0.0.1', 100, 'api'],
    [8080, '::', 100, 'api'],
    [8081, '0.0.0.0', 200, 'web'],
  ])
  expect(scan.sockets[0]?.process).toMatchObject({ command: 'api', user: 'www' })
  expect(scan).toMatchObject({ withoutProcess: 0, readable: true })
})

test('omits and counts a socket if its process is not visible', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [
    [LOOPBACK_8080, '11'],
    [ANY_8081, '12'],
  ])
  tree.run(100, { comm: 'api', sockets: ['11'] })
  const { scanner } = setUp(tree.root)

  const scan = await scanner.scan()

  expect(owners(scan)).toEqual([[8080, '127.0.0.1', 100, 'api']])
  expect(scan.withoutProcess).toBe(1)
})

test('assigns a shared socket to the process that opened it', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [[LOOPBACK_8080, '11']])
  tree.run(1_001, { comm: 'worker', sockets: ['11'] })
  tree.run(999, { comm: 'master', sockets: ['11'] })
  const { scanner } = setUp(tree.root)

  expect(owners(await scanner.scan())).toEqual([[8080, '127.0.0.1', 999, 'master']])
})

test('prefers the parent to a worker with a lower pid', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [[LOOPBACK_8080, '11']])
  tree.run(300, { comm: 'worker', sockets: ['11'] })
  tree.write('300/stat', '300 (worker) S 32000 0')
  tree.run(32_000, { comm: 'master', sockets: ['11'] })
  const { scanner } = setUp(tree.root)

  expect(owners(await scanner.scan())).toEqual([[8080, '127.0.0.1', 32_000, 'master']])
})

test('assigns a socket of systemd to the service that uses it', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [
    [LOOPBACK_8080, '11'],
    [ANY_8081, '12'],
  ])
  tree.run(1, { comm: 'systemd', sockets: ['11', '12'] })
  tree.run(50, { comm: 'sshd', sockets: ['11'] })
  const { scanner } = setUp(tree.root)

  expect(owners(await scanner.scan())).toEqual([
    [8080, '127.0.0.1', 50, 'sshd'],
    [8081, '0.0.0.0', 1, 'systemd'],
  ])
})

test('walks the processes only for new sockets, and stops when all are found', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [[LOOPBACK_8080, '11']])
  tree.run(100, { comm: 'api', sockets: ['11', '12'] })
  tree.run(200, { comm: 'web' })
  const { scanner, walked } = setUp(tree.root)

  await scanner.scan()
  await scanner.scan()
  expect(walked).toEqual(['100/fd'])

  tree.listen('tcp', [
    [LOOPBACK_8080, '11'],
    [ANY_8081, '12'],
  ])
  expect(owners(await scanner.scan())).toHaveLength(2)
  expect(walked).toEqual(['100/fd', '100/fd'])
})

test('looks at new processes first, but leaves a socket to the parent that opened it', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [[LOOPBACK_8080, '11']])
  tree.run(50, { comm: 'idle' })
  tree.run(60, { comm: 'master' })
  tree.run(100, { comm: 'api', sockets: ['11'] })
  const { scanner, walked } = setUp(tree.root)
  await scanner.scan()

  tree.listen('tcp', [[ANY_8081, '12']])
  tree.run(200, { comm: 'web', sockets: ['12'] })
  walked.length = 0
  await scanner.scan()
  expect(walked).toEqual(['200/fd'])

  tree.listen('tcp', [[ANY_8081, '13']])
  tree.run(60, { comm: 'master', sockets: ['13'] })
  tree.run(300, { comm: 'worker', sockets: ['13'] })
  tree.write('300/stat', '300 (worker) S 60 0')
  expect(owners(await scanner.scan())).toEqual([[8081, '0.0.0.0', 60, 'master']])
})

test('notices the new owner of each of many sockets within a few scans', async () => {
  using tree = new ProcTree()
  const sockets = Array.from({ length: 50 }, (_, at) => String(at + 1))
  tree.listen(
    'tcp',
    sockets.map((inode) => [LOOPBACK_8080, inode]),
  )
  tree.run(100, { comm: 'api', sockets })
  const { scanner } = setUp(tree.root)
  await scanner.scan()

  tree.run(100, { comm: 'api', sockets: sockets.slice(0, -1) })
  tree.run(101, { comm: 'heir', sockets: sockets.slice(-1) })
  await scanner.scan()
  await scanner.scan()
  expect(owners(await scanner.scan())).toContainEqual([8080, '127.0.0.1', 101, 'heir'])
})

test('notices a closed socket, a new owner, and a process with a new program', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [[LOOPBACK_8080, '11']])
  tree.run(100, { comm: 'sh', sockets: ['11'] })
  const { scanner } = setUp(tree.root)
  await scanner.scan()

  tree.run(100, { comm: 'api', sockets: ['11'] })
  expect(owners(await scanner.scan())).toEqual([[8080, '127.0.0.1', 100, 'api']])

  tree.end(100)
  tree.run(101, { comm: 'heir', sockets: ['11'] })
  expect(owners(await scanner.scan())).toEqual([[8080, '127.0.0.1', 101, 'heir']])

  tree.listen('tcp', [])
  expect(owners(await scanner.scan())).toEqual([])
})

test('searches rarely for an invisible owner, and finds it when it becomes visible', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [[LOOPBACK_8080, '11']])
  tree.run(100, { comm: 'other' })
  const { scanner, walked } = setUp(tree.root)

  for (let scans = 0; scans < 150; scans += 1) await scanner.scan()
  expect(walked).toHaveLength(3)

  tree.run(100, { comm: 'api', sockets: ['11'] })
  expect(owners(await scanner.scan())).toHaveLength(1)
})

test('reads the table of IPv6 only while the kernel counts a socket in it', async () => {
  using tree = new ProcTree()
  tree.listen('tcp6', [[ANY6_8080, '11']])
  tree.run(100, { comm: 'api', sockets: ['11'] })
  const { scanner } = setUp(tree.root)

  tree.write('net/sockstat6', 'TCP6: inuse 0\nUDP6: inuse 2\n')
  expect(owners(await scanner.scan())).toEqual([])
  tree.write('net/sockstat6', 'TCP6: inuse 1\nUDP6: inuse 0\n')
  expect(owners(await scanner.scan())).toHaveLength(1)
})

test('reports a system without tables of sockets', async () => {
  using tree = new ProcTree()
  const { scanner } = setUp(tree.root)

  expect(await scanner.scan()).toEqual({ sockets: [], withoutProcess: 0, readable: false })
})

test('finds a real listening socket of this process', async () => {
  const users = () => new Map<number, string>()
  const scanner = new SocketScanner({ ...OPTIONS, proc: procReader(), users })
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const find = async () => (await scanner.scan()).sockets.find((socket) => socket.port === port)

  const found = await find()
  server.close()
  await once(server, 'close')

  expect(found).toMatchObject({ address: '127.0.0.1', process: { pid: process.pid } })
  expect(found?.process.user).toBe(String(process.geteuid?.()))
  expect(await find()).toBeUndefined()
})

test('reads the start of a process, and notices when an ancestor has registered it', async () => {
  using tree = new ProcTree()
  tree.listen('tcp', [[ANY_8081, '11']])
  tree.run(100, { comm: 'rollcall', cmdline: ['rollcall: starting orders'] })
  tree.run(101, { comm: 'sh' })
  tree.run(102, { comm: 'api', sockets: ['11'] })
  for (const pid of [101, 102])
    tree.write(`${pid}/stat`, `${pid} (x) S ${pid - 1} ${'0 '.repeat(17)}250`)
  const { scanner } = setUp(tree.root)
  const facts = async () => (await scanner.scan()).sockets[0]?.process

  const first = await facts()
  expect(first).toMatchObject({ startingAs: 'orders', startUptimeMs: 2_500 })
  expect(await facts()).toBe(first)
  tree.run(100, { comm: 'rollcall', cmdline: ['rollcall'] })
  expect(await facts()).toEqual({ ...first, startingAs: undefined })
})
