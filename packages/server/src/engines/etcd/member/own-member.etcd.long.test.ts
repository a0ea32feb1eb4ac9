import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { etcdProgram } from '../../../../../../scripts/programs/etcd.mjs'
import { FOUND, setUpMember, put, run, valueAt } from './testing/member-fixture.ts'

const NODE = fileURLToPath(new URL('testing/member-process.ts', import.meta.url))

/** Returns the ids of the members with this folder, or of the shells that guard them. */
function processesOf(folder: string, program: 'etcd' | 'sh' = 'etcd'): number[] {
  const list = execFileSync('ps', ['-eo', 'pid=,args='], { encoding: 'utf8' }).split('\n')
  return list
    .map((line) => line.trim().split(' '))
    .filter(([, path = '', ...args]) => {
      return path.endsWith(`/${program}`) && args.includes(`--data-dir=${folder}/etcd`)
    })
    .map(([pid]) => Number(pid))
}

test('keeps its content when it is stopped and started again', async () => {
  const { open, options } = await setUpMember()
  const first = open()
  expect(await first.hasData()).toBe(false)
  await first.begin(FOUND)
  expect(first.status()).toMatchObject({ state: 'running', version: etcdProgram().version })
  await put(first.url, 'kept')
  const socket = first.url.slice('unix:'.length)
  expect(existsSync(socket)).toBe(true)
  await run(first)[Symbol.asyncDispose]()
  expect(existsSync(socket)).toBe(false)
  expect(processesOf(options.folder)).toEqual([])

  const second = open()
  expect(await second.hasData()).toBe(true)
  await second.begin({ kind: 'restart' })
  expect(await valueAt(second.url)).toBe('kept')
})

test('reports a kill -9, and starts again at the same socket', async () => {
  const { open, options } = await setUpMember()
  const member = open()
  await member.begin(FOUND)
  run(member)
  await put(member.url, 'kept')
  for (const pid of processesOf(options.folder)) process.kill(pid, 'SIGKILL')
  expect((await member.ended()).message).toContain('exited: SIGKILL')
  expect(member.status().state).toBe('failed')
  await member.begin({ kind: 'restart' })
  expect(member.status().restarts).toBe(1)
  expect(await until('the member answers', () => valueAt(member.url))).toBe('kept')
  expect(processesOf(options.folder, 'sh')).toHaveLength(1)
})

test('ends with a node that is killed, and starts again with it', async () => {
  const { options, raft } = await setUpMember()
  const { path, version } = await options.program()
  const startNode = async () => {
    const args = ['--conditions=rollcall-source', '--import', 'tsx', NODE]
    const node = spawn(process.execPath, [...args, path, version, options.folder, raft], {
      stdio: ['ignore', 'pipe', 'inherit'],
      // The member must not use options for another etcd.
      env: { ...process.env, ETCD_NAME: 'other', ETCD_DATA_DIR: '/nowhere' },
    })
    onTestFinished(() => {
      node.kill('SIGKILL')
    })
    const [url] = (await once(node.stdout, 'data')) as [Buffer]
    return { node, url: url.toString().trim() }
  }
  const first = await startNode()
  await put(first.url, 'kept')
  first.node.kill('SIGKILL')
  const second = await startNode()
  expect(await valueAt(second.url)).toBe('kept')
  expect(processesOf(options.folder)).toHaveLength(1)
  second.node.kill('SIGKILL')
  await until('the member has ended', () => processesOf(options.folder).length === 0 || undefined)
  const socket = dirname(second.url.slice('unix:'.length))
  await until('its socket is removed', () => !existsSync(socket) || undefined)
})

test('works in a data folder with a long path', async () => {
  const { root, open } = await setUpMember()
  const folder = join(root, 'long'.repeat(40), 'member')
  const { open: openThere } = await setUpMember({ folder })
  const member = openThere()
  await member.begin(FOUND)
  await put(member.url, 'there')
  expect(readdirSync(folder)).toEqual(['etcd'])
  expect(await open().hasData()).toBe(false)
})

test('names a raft port that is in use, and starts when it is free', async () => {
  const { raft, open } = await setUpMember()
  const [host, port] = raft.split(':')
  const other = createServer().listen(Number(port), host)
  await once(other, 'listening')
  const member = open()
  await expect(member.begin(FOUND)).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining(`The raft address ${raft} is in use`),
  })
  expect(member.status().state).toBe('failed')
  await once(other.close(), 'close')
  await member.begin(FOUND)
  expect(member.status().state).toBe('running')
})

test('names the problem of damaged data', async () => {
  const { open, options } = await setUpMember()
  const member = open()
  await member.begin(FOUND)
  await member.close()
  const wal = join(options.folder, 'etcd/member/wal')
  const file = join(wal, readdirSync(wal).find((name) => name.endsWith('.wal')) ?? '')
  const content = readFileSync(file)
  writeFileSync(file, content.fill(7, 100, 400))
  await expect(open().begin({ kind: 'restart' })).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringMatching(/^The etcd of this node exited: .*crc mismatch/),
  })
})

test('prepares the content before the engine can connect', async () => {
  const { open } = await setUpMember()
  const member = open()
  await member.begin(FOUND, async (url) => {
    await put(url, 'prepared')
    await expect(valueAt(member.url)).rejects.toThrow('UNAVAILABLE')
  })
  expect(await valueAt(member.url)).toBe('prepared')
})

test('stops the process if the preparation fails', async () => {
  const { open, options } = await setUpMember()
  const member = open()
  const problem = new Error('no content')
  await expect(member.begin(FOUND, () => Promise.reject(problem))).rejects.toBe(problem)
  expect(processesOf(options.folder)).toEqual([])
  expect(member.status().state).toBe('failed')
})

test('ends a start that it has not finished', async () => {
  const { open, options } = await setUpMember()
  const member = open()
  const begun = member.begin(FOUND, () => new Promise(() => {}))
  begun.catch(() => {})
  await until('etcd runs', () => processesOf(options.folder).length === 1 || undefined)
  await member.close()
  expect(processesOf(options.folder)).toEqual([])
  await expect(member.begin(FOUND)).rejects.toMatchObject({ code: 'shutting_down' })
})

test('starts again beside the socket of a killed process', async () => {
  const { open, options } = await setUpMember()
  const member = open()
  const killed = member.begin(FOUND, async (url) => {
    for (const pid of processesOf(options.folder)) process.kill(pid, 'SIGKILL')
    await until('it has ended', () => processesOf(options.folder).length === 0 || undefined)
    await put(url, 'lost')
  })
  await expect(killed).rejects.toThrow('UNAVAILABLE')
  await member.begin({ kind: 'restart' })
  expect(await valueAt(member.url)).toBeUndefined()
})
