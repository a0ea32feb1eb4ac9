import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DataFolder } from './data-folder.ts'

const LONG_AGO = '1'
/** Listens on a socket, as the server of another container would, when standard input ends. */
const LISTEN = `process.stdin.resume().on('end', () =>
  require('node:net').createServer().listen(process.argv[1], () => console.log('ready')))`
const hasProc = existsSync('/proc/self/stat')
const LOCKS = process.platform === 'linux' ? ['lock', 'lock.sock'] : ['lock']

function setUp() {
  const parent = mkdtempSync(join(tmpdir(), 'rollcall-data-folder-'))
  onTestFinished(() => {
    rmSync(parent, { recursive: true, force: true })
  })
  const path = join(parent, 'in', 'here')
  return {
    path,
    lock: join(path, 'lock'),
    /** Writes the lock of another process. */
    lockedBy: async (pid: number, startedAt: string | null) => {
      await (await DataFolder.open(path, silentLog)).close()
      writeFileSync(join(path, 'lock'), `${JSON.stringify({ pid, startedAt })}\n`)
    },
  }
}

/** A process that does nothing until it is killed. */
function sleeper() {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1e9)'], { stdio: 'ignore' })
  onTestFinished(() => {
    child.kill('SIGKILL')
  })
  const { pid } = child
  if (pid === undefined) throw new Error('The child did not start.')
  const kill = async () => {
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
  return { pid, startedAt: startOf(pid), kill }
}

function startOf(pid: number): string | null {
  if (!hasProc) return null
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? null
}

test('creates the folder for this user only, and rejects a second server until it is closed', async () => {
  const { path, lock } = setUp()
  const folder = await DataFolder.open(path, silentLog)
  expect(folder.path).toBe(path)
  // The first release accepts only this format.
  expect(readFileSync(lock, 'utf8')).toBe(
    `${JSON.stringify({ pid: process.pid, startedAt: startOf(process.pid) })}\n`,
  )
  expect(statSync(path).mode & 0o777).toBe(0o700)
  const refusal = await DataFolder.open(path, silentLog).catch((error: unknown) => error)
  expect(refusal).toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining(`(process ${process.pid}) uses the data folder "${path}"`),
    details: { folder: path, pid: process.pid },
  })
  await folder.close()
  await folder.close()
  expect(existsSync(lock)).toBe(false)
  await using again = await DataFolder.open(path, silentLog)
  expect(again.path).toBe(path)
  expect(readdirSync(path)).toEqual(LOCKS)
})

test('takes over the lock of a killed server, but not of a running one', async () => {
  const { path, lockedBy } = setUp()
  const other = sleeper()
  await lockedBy(other.pid, other.startedAt)
  await expect(DataFolder.open(path, silentLog)).rejects.toMatchObject({
    details: { pid: other.pid },
  })
  await other.kill()
  await using _ = await DataFolder.open(path, silentLog)
  expect(readFileSync(join(path, 'lock'), 'utf8')).toContain(`"pid":${process.pid},`)
  expect(readdirSync(path)).toEqual(LOCKS)
})

test('takes over a lock when a later process has the id of its holder', async () => {
  const { path, lockedBy } = setUp()
  const other = sleeper()
  await lockedBy(other.pid, LONG_AGO)
  await using folder = await DataFolder.open(path, silentLog)
  expect(folder.path).toBe(path)
})

test('trusts the process id alone when the system does not report start times', async () => {
  const { path, lockedBy } = setUp()
  const other = sleeper()
  await lockedBy(other.pid, null)
  await expect(DataFolder.open(path, silentLog)).rejects.toMatchObject({ code: 'unavailable' })
})

test('takes over the lock of a zombie process', async () => {
  const { path, lockedBy } = setUp()
  // The shell becomes a program that never reaps its child.
  const parent = spawn('sh', ['-c', 'sleep 1000 & echo $!; exec sleep 1000'])
  onTestFinished(() => {
    parent.kill('SIGKILL')
  })
  const [output] = (await once(parent.stdout, 'data')) as [Buffer]
  const pid = Number(output.toString())
  const startedAt = startOf(pid)
  await until('the shell has become sleep', () => {
    return readFileSync(`/proc/${parent.pid ?? 0}/comm`, 'utf8') === 'sleep\n' ? true : undefined
  })
  await lockedBy(pid, startedAt)
  process.kill(pid, 'SIGKILL')
  await until('it is a zombie', () => {
    return readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ') ? true : undefined
  })
  await using folder = await DataFolder.open(path, silentLog)
  expect(folder.path).toBe(path)
})

test.runIf(process.platform === 'linux')(
  'rejects a server in another container, and takes over from it when it was killed',
  async () => {
    const { path, lock } = setUp()
    const owner = spawn(process.execPath, ['-e', LISTEN, join(path, 'lock.sock')])
    onTestFinished(() => {
      owner.kill('SIGKILL')
    })
    await (await DataFolder.open(path, silentLog)).close()
    // In this container, the process id does not exist.
    writeFileSync(lock, '{"pid":4194305,"startedAt":"1"}\n')
    owner.stdin.end()
    await once(owner.stdout, 'data')
    await expect(DataFolder.open(path, silentLog)).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining('perhaps in another container'),
      details: { folder: path },
    })
    expect(readFileSync(lock, 'utf8')).toContain('4194305')
    owner.kill('SIGKILL')
    await once(owner, 'exit')
    await using folder = await DataFolder.open(path, silentLog)
    expect(readdirSync(folder.path)).toEqual(LOCKS)
  },
)

test('lets only one of several servers take over a stale folder', async () => {
  const { path, lockedBy } = setUp()
  await lockedBy(4_194_305, LONG_AGO)
  const results = await Promise.allSettled(
    Array.from({ length: 2 }, () => DataFolder.open(path, silentLog)),
  )
  const opened = results.filter(({ status }) => status === 'fulfilled')
  expect(opened).toHaveLength(1)
  for (const result of results) if (result.status === 'fulfilled') await result.value.close()
  expect(readdirSync(path)).toEqual([])
})

test('opens a folder whose path is longer than the address of a socket', async () => {
  const { path } = setUp()
  const long = join(path, 'x'.repeat(200))
  await using _ = await DataFolder.open(long, silentLog)
  await expect(DataFolder.open(long, silentLog)).rejects.toMatchObject({ code: 'unavailable' })
  expect(readdirSync(long)).toEqual(LOCKS)
})

test('warns and uses the lock file alone when the file system has no sockets', async () => {
  const { path } = setUp()
  const warnings: string[] = []
  const log = { ...silentLog, warn: (_: unknown, message: string) => warnings.push(message) }
  vi.spyOn(Server.prototype, 'listen').mockImplementationOnce(function (this: Server) {
    const error = Object.assign(new Error('not supported'), {
      code: 'EOPNOTSUPP',
      syscall: 'listen',
    })
    queueMicrotask(() => this.emit('error', error))
    return this
  })
  await using _ = await DataFolder.open(path, log)
  expect(warnings).toEqual(['could not lock the data folder for other containers'])
  await expect(DataFolder.open(path, log)).rejects.toMatchObject({ code: 'unavailable' })
})

test.each(['', '{"pid":', 'null\n', '{"pid":-1,"startedAt":null}\n'])(
  'ignores the torn lock %j',
  async (text) => {
    const { path, lock, lockedBy } = setUp()
    await lockedBy(1, null)
    writeFileSync(lock, text)
    await using folder = await DataFolder.open(path, silentLog)
    expect(readdirSync(folder.path)).toEqual(LOCKS)
  },
)

test('close keeps a lock that another server has taken over', async () => {
  const { path, lock } = setUp()
  const folder = await DataFolder.open(path, silentLog)
  writeFileSync(lock, 'of another server')
  await folder.close()
  expect(readFileSync(lock, 'utf8')).toBe('of another server')
})

test('rejects a path that cannot be a folder', async () => {
  const { path, lockedBy, lock } = setUp()
  await lockedBy(1, null)
  chmodSync(lock, 0o600)
  await expect(DataFolder.open(join(lock, 'below'), silentLog)).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('--data'),
    details: { folder: join(path, 'lock', 'below') },
  })
})
