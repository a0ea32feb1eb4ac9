import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Child, ROOT, temporaryFolder } from '@rollcall/runtime/testing'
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
  {
    what: "a library's warning",
    module: 'net',
    target: 'Server.prototype.listen',
    call: 'listen(',
    act: "console.warn(new Error('planted')); throw 'no stack'",
  },
])('the stack of $what leads to its line in the source', async (fault) => {
  const { module, target, call, act = "throw new TypeError('planted')" } = fault
  await using folder = await temporaryFolder()
  const preload = `
    import builtIn from 'node:${module}'
    import { syncBuiltinESMExports } from 'node:module'
    builtIn.${target} = () => { ${act} }
    syncBuiltinESMExports()`
  const env = { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(preload)}` }

  const { stderr } = await runCli(['server', '--http', '127.0.0.1:0', '--data', folder.path], env)

  expect(sourceLineOf(stderr)).toContain(call)
})

const OF_USER = ['main', 'index', 'browser'].map((name) => `    at /app/dist/${name}.js:24:24`)

test('npm run stack leads from a frame of the SDK or the dashboard to its line in the source', async () => {
  const page = readdirSync(join(ROOT, 'dist/ui/assets')).find((name) => /^index-.*\.js$/.test(name))
  const frames = [
    frameOf(
      'index.js',
      'goes to another member',
      '    at f (file:///app/node_modules/rollcall/dist',
    ),
    frameOf(
      'index.cjs',
      'goes to another member',
      '    at f (/Program Files (x86)/node_modules/rollcall/dist',
    ),
    frameOf('browser.js', 'new TextDecoder', 'f@https://shop.example/rollcall'),
    frameOf(`ui/assets/${page}`, '#root', '    at f (https://registry.example:7000'),
  ]
  await using folder = await temporaryFolder()
  const report = join(folder.path, 'report.txt')
  writeFileSync(report, [...frames.map(({ frame }) => frame), ...OF_USER].join('\n'))

  await using command = new Child({ args: ['scripts/stack-trace/main.mjs', report] })
  await command.ended

  for (const [at, { code }] of frames.entries())
    expect(sourceLineOf(command.stdout[at] ?? '')).toContain(code)
  expect(command.stdout[1]).toMatch(/^ {4}at f \(packages\//)
  expect(command.stdout.slice(frames.length)).toEqual(OF_USER)
})

/** Returns a frame that points to the first occurrence of `code` in a built file. */
function frameOf(file: string, code: string, prefix: string) {
  const [before = ''] = readFileSync(join(ROOT, 'dist', file), 'utf8').split(code)
  const lines = before.split('\n')
  return { code, frame: `${prefix}/${file}:${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}` }
}

function sourceLineOf(trace: string) {
  const frame = /(packages\/[\w/-]+\.tsx?):(\d+):\d+/
  expect(trace).toMatch(frame)
  const [, file = '', line] = frame.exec(trace) ?? []
  return readFileSync(join(ROOT, file), 'utf8').split('\n')[Number(line) - 1]
}
