import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { instanceOf, until, type Seen } from '@rollcall/runtime/testing'
import { begin } from '../../testing/run.ts'
import { standIn } from '../../testing/stand-in.ts'

/** On a busy machine. */
const LONG = { timeout: 60_000 }

const PASSWORD = 'Tr0ub4dor'

/** How programs are started with a password, as arguments and variables. */
const WAYS: readonly (readonly [argv: readonly string[], env?: Record<string, string>])[] = [
  [['--password', PASSWORD]],
  [[`--password=${PASSWORD}`]],
  [['-p', PASSWORD]],
  [[`-p${PASSWORD}`]],
  [['-u', `app:${PASSWORD}`]],
  [['--token', PASSWORD]],
  [['-a', PASSWORD]],
  [[`-Dkey=${PASSWORD}`]],
  [['-e', `PW=${PASSWORD}`]],
  [['-H', `Authorization: Bearer ${PASSWORD}`]],
  [[`postgres://app:${PASSWORD}@db/orders`]],
  [[`Server=db;User=app;Pwd=${PASSWORD}`]],
  [[], { PASSWORD }],
  // A program may write its arguments over its name, as `ps` shows it.
  [[], { TITLE: `srv ${PASSWORD}` }],
]

const LISTEN = `
  if (process.env.TITLE) process.title = process.env.TITLE
  require('node:net').createServer().listen(0, '127.0.0.1', () => console.log('listening'))`

/** Starts a program in each of these ways, which listens on loopback. Disposing ends them all. */
function startAll(ways: typeof WAYS) {
  const children = ways.map(([argv, env = {}]) =>
    spawn(process.execPath, ['-e', LISTEN, '--', ...argv], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    }),
  )
  return {
    pids: children.map(({ pid }) => pid),
    listening: Promise.all(children.map(({ stdout }) => once(stdout, 'data'))),
    [Symbol.dispose]() {
      for (const child of children) child.kill('SIGKILL')
    },
  }
}

function metadataOf({ body }: Seen, pid: number | undefined) {
  const { metadata } = (body ?? {}) as { readonly metadata?: Readonly<Record<string, string>> }
  return metadata?.['pid']?.split(',').includes(String(pid)) === true ? metadata : undefined
}

/** Runs the agent until it has registered all of these processes, and returns what it sent and printed. */
async function runAgent(
  argv: readonly string[],
  { env = {}, pids = [process.pid] }: { env?: Record<string, string>; pids?: readonly unknown[] },
) {
  await using registry = await standIn(() => ({ status: 200, body: instanceOf() }))
  const running = begin(['agent', '--server', registry.url, ...argv], { env })
  const areThere = () =>
    pids.every((pid) => registry.seen.some((seen) => metadataOf(seen, Number(pid)))) || undefined
  await until('the processes are registered', areThere)
  running.stop()
  await running.code
  return { seen: registry.seen, printed: [...running.out, ...running.err] }
}

test('publishes the program of a service, and its arguments only on request', LONG, async () => {
  // This very process listens, as the registry.
  const published = async (argv: readonly string[], env: Record<string, string> = {}) => {
    const { seen } = await runAgent(argv, { env })
    return seen.map((one) => metadataOf(one, process.pid)).find(Boolean)?.['command']
  }
  expect(await published([])).toBe('node')
  expect(await published(['--publish-arguments'])).toContain('vitest')
  expect(await published([], { ROLLCALL_PUBLISH_ARGUMENTS: '1' })).toContain('vitest')
  expect(await published([], { ROLLCALL_PUBLISH_ARGUMENTS: '0' })).toBe('node')
})

test('sends and prints no password with which a program was started', LONG, async () => {
  using started = startAll(WAYS)
  const { pids } = started
  await started.listening
  expect(JSON.stringify(await runAgent([], { pids }))).not.toContain(PASSWORD)
  // The same look finds them where the operator asks for arguments, so they were there to be found.
  const asked = await runAgent(['--publish-arguments'], { pids })
  expect(JSON.stringify(asked)).toContain(PASSWORD)
})

test('takes the networks from the option, or else from the variable', LONG, async () => {
  await using registry = await standIn(() => ({ status: 200, body: instanceOf() }))
  const env = { ROLLCALL_AGENT_NETWORKS: '10.0.0/24' }
  const refused = begin(['agent', '--server', registry.url], { env })
  expect(await refused.code).not.toBe(0)
  expect(refused.err.join()).toContain('"10.0.0/24", which is neither')
  expect(registry.seen).toEqual([])

  const { seen } = await runAgent(['--networks', 'no-such-card'], { env })
  expect(JSON.stringify(seen)).toContain('"rollcall.networks":"unmatched"')
})
