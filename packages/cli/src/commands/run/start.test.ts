import { once } from 'node:events'
import { expect, test, vi } from 'vitest'
import type { ServerModule } from '../../server-module.ts'
import { begin, NO_ACCESS, run } from '../../testing/run.ts'
import { refusal, standIn } from '../../testing/stand-in.ts'

type Started = Parameters<ServerModule['runServer']>[0]

function setUp(runServer: ServerModule['runServer'] = () => Promise.resolve(0)) {
  const started: Started[] = []
  const server: ServerModule = {
    ...NO_ACCESS,
    serverOptions: [
      { flag: '--config', argument: 'FILE', description: 'Where.', env: 'ROLLCALL_CONFIG' },
      { flag: '--log-level', argument: 'LEVEL', description: 'What.', env: 'ROLLCALL_LOG_LEVEL' },
    ],
    runServer: (options) => {
      started.push(options)
      return runServer(options)
    },
    printConfig: () => Promise.resolve(''),
    checkConfig: () => Promise.resolve({ checks: [], risks: [] }),
  }
  return { started, server }
}

test('runs without the name of a command', async () => {
  const { started, server } = setUp()
  expect(await run([], { server })).toMatchObject({ code: 0, err: [] })
  expect(await run(['start'], { server })).toMatchObject({ code: 0, err: [] })
  expect(started).toHaveLength(2)
})

test.each([
  [[], {}, 'warn'],
  [[], { ROLLCALL_LOG_LEVEL: 'debug' }, 'debug'],
  [['--log-level', 'info'], {}, undefined],
  [['--config', 'rollcall.yaml'], {}, undefined],
  [[], { ROLLCALL_CONFIG: 'rollcall.yaml' }, undefined],
])('with %j and %j the log level of the environment is %s', async (flags, env, level) => {
  const { started, server } = setUp()
  await run(['start', ...flags], { server, env })
  expect(started[0]?.env['ROLLCALL_LOG_LEVEL']).toBe(level)
})

test('returns the exit code of a node that ends by itself', async () => {
  const { server } = setUp(async ({ stdout }) => {
    stdout('listening on http://0.0.0.0:1')
    return 7
  })
  expect(await run(['start'], { server })).toMatchObject({ code: 7 })
})

test('stops the node at a signal, also before it listens', async () => {
  const { server } = setUp(async ({ signal }) => {
    await new Promise((resolve) => {
      signal.addEventListener('abort', resolve)
    })
    return 0
  })
  const running = begin([], { server })
  running.stop()
  expect(await running.code).toBe(0)
})

test('the agent uses the token of the configuration file, and the env of the node', async () => {
  await using registry = await standIn(({ path }) =>
    path === '/readyz' ? { status: 200, body: {} } : refusal(403, 'forbidden'),
  )
  const { server } = setUp(async ({ onToken, stdout, signal }) => {
    onToken?.('of-the-file')
    stdout(`listening on ${registry.url}`)
    await once(signal, 'abort')
    return 0
  })
  const running = begin(['start', '--config', 'f'], { server, env: { ROLLCALL_ENV: 'other' } })

  const registration = await vi.waitUntil(
    () => registry.seen.find(({ method }) => method === 'PUT'),
    20_000,
  )
  running.stop()
  await running.code

  expect(registration.headers.authorization).toBe('Bearer of-the-file')
  expect(JSON.stringify([registration.query, registration.body])).not.toContain('"env"')
})
