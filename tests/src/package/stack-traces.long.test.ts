import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runCli } from '../support/run-cli.ts'

test.for([
  { what: 'an uncaught error', module: 'os', target: 'hostname', call: 'hostname(' },
  {
    what: "a bug in a node's log",
    module: 'net',
    target: 'Server.prototype.listen',
    call: 'listen(',
  },
])('the stack of $what leads to its line in the source', async ({ module, target, call }) => {
  await using folder = await temporaryFolder()
  const fault = `
    import builtIn from 'node:${module}'
    import { syncBuiltinESMExports } from 'node:module'
    builtIn.${target} = () => { throw new TypeError('planted') }
    syncBuiltinESMExports()`
  const env = { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(fault)}` }

  const { stderr } = await runCli(['server', '--http', '127.0.0.1:0', '--data', folder.path], env)

  const frame = /(packages\/[\w/-]+\.ts):(\d+):\d+/
  expect(stderr).toMatch(frame)
  const [, file = '', line] = frame.exec(stderr) ?? []
  expect(readFileSync(join(ROOT, file), 'utf8').split('\n')[Number(line) - 1]).toContain(call)
})
