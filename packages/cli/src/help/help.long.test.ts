import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import * as server from '@rollcall/server'
import { commandPath } from '../command-path.ts'
import { exampleWords, parseOnly, runnableCommands } from '../testing/command-tree.ts'
import { run } from '../testing/run.ts'
import { renderCommandReference } from './command-reference.ts'
import { EXAMPLES, GET_STARTED } from './examples.ts'

const committed = new URL('../../../../docs/reference/commands.md', import.meta.url)

test('docs/reference/commands.md matches the commands (if not: run `npm run docs`)', () => {
  expect(readFileSync(committed, 'utf8')).toBe(renderCommandReference())
})

test('each command has examples', () => {
  expect(Object.keys(EXAMPLES).sort()).toEqual(runnableCommands().map(commandPath).sort())
})

test.each(Object.entries(EXAMPLES))('the examples of "%s" parse without a warning', (path, all) => {
  for (const example of all) {
    expect(parseOnly(exampleWords(example), server)).toEqual({
      path,
      warnings: [],
    })
  }
})

test('the help begins with the first steps, which parse without a warning', async () => {
  const { text } = await run(['--help'])
  const [usage, , steps = '', pointer, options] = text.split('\n\n')

  expect(usage).toMatch(/^Usage: rollcall /)
  expect(steps.split('\n').map((line) => line.trim().split(/ {2,}/))).toEqual([
    ['Get started:'],
    ...GET_STARTED,
  ])
  expect(pointer).toContain('"rollcall help COMMAND"')
  expect(options).toMatch(/^Options:/)
  expect(GET_STARTED.map(([example]) => parseOnly(exampleWords(example), server))).toEqual(
    ['start', 'register', 'instances', 'explain', 'kv put', 'doctor'].map((path) => ({
      path,
      warnings: [],
    })),
  )
  expect((await run(['kv', '--help'])).text).not.toContain('Get started')
})

test('the help groups the commands by topic, and shows global options', async () => {
  const { text } = await run(['help'])

  expect(text).toMatch(/^Keys and leases:\n {2}kv .*\n {2}txn /m)
  expect(text).toMatch(/^ {2}cancel, deregister /m)
  expect(text).toMatch(/^ {2}--server <URL,…> /m)
  expect(text).not.toMatch(/^Commands:|^Examples:|__complete/m)
})

test.each(['help kv put', 'kv help put', '--env a help kv put', 'help kv put a'])(
  '"%s" prints the same as "kv put --help"',
  async (line) => {
    const { text } = await run(['kv', 'put', '--help'])
    expect(text).toContain('rollcall kv put config/web/limit 100')
    expect(text).not.toContain('--env')
    expect(await run(line.split(' '))).toMatchObject({ code: 0, text, err: [] })
  },
)

test('help loads the options of a node', async () => {
  expect((await run(['--json', 'help', 'config', 'print'], { server })).text).toContain('--raft')
})

test('help names a command that does not exist', async () => {
  expect(await run(['help', 'kvv'])).toMatchObject({
    code: 2,
    err: [expect.stringContaining('"kvv"')],
  })
  expect(await run(['help', 'kv', 'putt'])).toMatchObject({
    code: 0,
    err: ['There is no command "kv putt".'],
    text: expect.stringContaining('Usage: rollcall kv '),
  })
})
