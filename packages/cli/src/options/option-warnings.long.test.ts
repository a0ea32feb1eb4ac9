import { expect, test } from 'vitest'
import { firstExample, parseOnly, runnableCommands, withOptions } from '../testing/command-tree.ts'
import { openRegistry } from '../testing/registry.ts'
import { run } from '../testing/run.ts'
import { commandPath } from '../command-path.ts'

const warningsOf = (line: string) => parseOnly(line.split(' ')).warnings

test('kv put warns about --env and writes the key, but is silent about ROLLCALL_ENV', async () => {
  await using registry = await openRegistry()

  const flagged = await registry.run(['kv', 'put', 'k', 'a', '--env', 'prod'])
  const env = { ROLLCALL_ENV: 'staging', ROLLCALL_ZONE: 'west' }
  const inherited = await registry.run(['kv', 'get', 'k'], { env })

  expect(flagged).toMatchObject({
    code: 0,
    err: [expect.stringMatching(/^--env has no effect on "kv put": /)],
  })
  expect(inherited).toMatchObject({ code: 0, err: [], bytes: Buffer.from('a') })
})

test.each([
  [
    'instances a --version x --version y',
    '--version is given more than once; only the last value is used.',
  ],
  [
    '--token s3cret services --token other',
    '--token is given more than once; only the last value is used.',
  ],
  ['services --server http://a --server http://b', expect.stringMatching(/ with commas\.$/)],
  ['doctor --ignore answer --ignore disk', expect.stringMatching(/^--ignore is given more/)],
  [
    'register a --meta k=1 --meta j=1 --meta k=2',
    '--meta sets "k" more than once; only the last value is used.',
  ],
  ['work g --label k=1 --label k=2 -- x', expect.stringMatching(/^--label sets "k"/)],
  ['ns set a --match x --no-match', '--match has no effect, since --no-match follows it.'],
  [
    'register a --ttl 30',
    '--ttl 30 means 30 ms, since it has no unit. For seconds, write 30s; otherwise 30ms.',
  ],
  ['lease grant --ttl=30000', expect.stringMatching(/ means 30000 ms, .* Write 30s for that time/)],
  ['services --zone a --zone b', expect.stringMatching(/^--zone has no effect on "services"/)],
])('"%s" warns once', (line, warning) => {
  expect(warningsOf(line)).toEqual([warning])
})

test.each([
  'register a --tag x --tag y --meta k=1 --meta kk=2',
  '--env a --json services --env a --json',
  'lock a --wait 0 -- x --env a --ttl 3',
  'lease run --ttl 3s x --ttl 3',
])('"%s" does not warn', (line) => {
  expect(warningsOf(line)).toEqual([])
})

test.each([
  ['explain a --since 1h --zone z', /^--zone has no effect with --at or --since/],
  ['resource set t a x=1 --unset x', /^--unset x has no effect/],
  ['backup - --json', /"message":"--json does not change a backup/],
  ['instances a --near a --zone b', /^--near has no effect/],
  ['lease grant --ttl 500ms', /^The lease has a ttl of 2 s/],
  ['doctor --data ./d', /^--data has no effect, since a node answers/],
])('"%s" warns about the combination', async (line, warning) => {
  await using registry = await openRegistry()
  expect((await registry.run(line.split(' '))).err[0]).toMatch(warning)
})

test('a warning is JSON with --json', async () => {
  const { err } = await run(['--json', 'locks', '--zone', 'z'])
  expect(JSON.parse(err[0] ?? '')).toEqual({
    level: 'warn',
    message: expect.stringMatching(/^--zone/),
  })
})

test('warns about a doubtful value of a variable, unless an option overrides it', async () => {
  await using registry = await openRegistry()
  const env = { ROLLCALL_JSON: 'yes', ROLLCALL_TIMEOUT: '20000', ROLLCALL_PUBLISH_ARGUMENTS: 'y' }

  expect((await registry.run(['locks'], { env })).err).toEqual([
    'ROLLCALL_JSON=yes has no effect; set it to 1 or true.',
    expect.stringMatching(/^ROLLCALL_TIMEOUT=20000 means 20000 ms/),
  ])
  expect((await registry.run(['locks', '--json', '--timeout', '9s'], { env })).err).toEqual([])
})

test('every option that accepts 47s warns about 47', () => {
  const accepts = (words: readonly string[]) => {
    try {
      return parseOnly(words)
    } catch {
      return undefined
    }
  }
  const durations = runnableCommands().flatMap((command) =>
    command.options
      .filter((option) => option.parseArg !== undefined && !option.argChoices)
      .map(({ long = '' }) => ({ command, long }))
      .filter(({ long }) => long !== '--timeout' || commandPath(command) === 'services')
      .filter(({ long }) => {
        const parsed = (value: string) => accepts(withOptions(firstExample(command), [long, value]))
        return parsed('47s') !== undefined && parsed('47x') === undefined
      }),
  )
  expect(durations.length).toBeGreaterThan(10)
  for (const { command, long } of durations) {
    expect(parseOnly(withOptions(firstExample(command), [long, '47'])).warnings).toContainEqual(
      expect.stringContaining(`${long} 47 means 47 ms`),
    )
  }
})
