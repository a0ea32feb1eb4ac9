import { expect, test } from 'vitest'
import { threadEntry, threadOptions } from './thread-options.ts'

test('omits preloaded modules and the options of the process, and keeps other variables', () => {
  const execArgv = ['-r', 'a', '--require=b', '--import', 'c', '--loader=d', '--title', 'node']
  const NODE_OPTIONS = '--max-old-space-size=256 --require "my --no-warnings.js" --import=e'
  expect(threadOptions({ execArgv, env: { NODE_OPTIONS, TZ: 'UTC' } })).toStrictEqual({
    execArgv: [],
    env: { TZ: 'UTC' },
  })
})

test('keeps the options of threads, with those of the command line last', () => {
  const execArgv = [
    '--dns-result-order',
    'verbatim',
    '--no_warnings',
    '--preserve-symlinks',
    '--conditions=a',
  ]
  const NODE_OPTIONS = String.raw` --tls-max-v1.2  -r a --tls-keylog="my \"keys\\"`
  expect(threadOptions({ execArgv, env: { NODE_OPTIONS } }).execArgv).toEqual([
    '--tls-max-v1.2',
    '--tls-keylog=my "keys\\',
    ...execArgv,
  ])
})

test('keeps the loaders of Yarn', () => {
  const execArgv = ['--require', '/app/.pnp.cjs', '--experimental-loader=/app/.pnp.loader.mjs']
  expect(threadOptions({ execArgv, env: {} }).execArgv).toEqual(execArgv)
})

test.for(['js', 'ts'])('the entry of a thread is beside its parent, as a .%s file too', (type) => {
  expect(threadEntry('worker', `file:///a/b.${type}`).href).toBe(`file:///a/worker.${type}`)
})
