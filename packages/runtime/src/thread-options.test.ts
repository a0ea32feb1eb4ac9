import { expect, test } from 'vitest'
import { requiresModules, threadOptions } from './thread-options.ts'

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

test.for([
  [['-r', 'apm'], undefined, true],
  [[], '--no-warnings "--require=/a b/apm.js"', true],
  [['--import', 'apm-r'], '--report-on-signal', false],
] as const)('the options %j and %j require a module: %s', ([execArgv, variable, expected]) => {
  const env = { NODE_OPTIONS: variable }
  expect(requiresModules({ execArgv: [...execArgv], env })).toBe(expected)
})
