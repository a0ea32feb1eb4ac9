import { expect, test } from 'vitest'
import { run } from './testing/run.ts'

test('rejects an unknown command and suggests the nearest', async () => {
  const { code, out, err } = await run(['instnces', 'orders'])

  expect(code).toBe(2)
  expect(out).toEqual([])
  expect(err).toEqual(["Unknown command 'instnces'. Did you mean instances?"])
})

test('rejects an unknown option and suggests the nearest', async () => {
  const { code, err } = await run(['services', '--prefx', 'a'])

  expect(code).toBe(2)
  expect(err).toEqual(["Unknown option '--prefx'. Did you mean --prefix?"])
})

test.each([
  [['cancel', 'orders'], "Missing required argument 'id'."],
  [['services', 'orders'], /^Too many arguments for 'services'/],
  [['instances', 'orders', '--status', 'well'], /--status <STATUS>' argument 'well' is invalid/],
  [['watch'], "Missing required argument 'service'."],
  [
    ['register', 'orders', '--ttl', '1y'],
    '--ttl must be a duration such as 10s, 5m or 1500ms, not "1y".',
  ],
  [
    ['register', 'orders', '--weight', 'much'],
    '--weight must be a number from 0 to 1000000, not "much".',
  ],
  [['register', 'orders', '--meta', 'colour'], '--meta must be KEY=VALUE, not "colour".'],
  [['services', '--timeout', '0'], '--timeout must be greater than 0.'],
  [['protection', 'orders', 'maybe'], /'maybe' is invalid/],
  [['members', 'n1'], /^Too many arguments for 'members'/],
  [['members', 'remove'], "Missing required argument 'id'."],
  [['services', '--server', 'here'], /registry server must be a URL/],
])('%j is wrong usage', async (argv, sentence) => {
  const { code, out, err } = await run(argv)

  expect(code).toBe(2)
  expect(out).toEqual([])
  expect(err).toEqual([expect.stringMatching(sentence)])
})

test('prints wrong usage as JSON on stderr with --json', async () => {
  const { code, err } = await run(['cancel', 'orders', '--json'])

  expect(code).toBe(2)
  expect(err).toHaveLength(1)
  expect(JSON.parse(err[0] ?? '')).toEqual({
    type: 'urn:rollcall:error:invalid_argument',
    code: 'invalid_argument',
    detail: "Missing required argument 'id'.",
    details: {},
  })
})

test('--help lists all commands on stdout and exits with 0', async () => {
  const { code, text, err } = await run(['--help'])

  expect(code).toBe(0)
  expect(err).toEqual([])
  for (const name of 'start server agent register cancel services instances watch explain members backup restore config'.split(
    ' ',
  )) {
    expect(text).toMatch(new RegExp(`^  ${name}\\b`, 'm'))
  }
})

test('the help of a command lists its options with their environment variables', async () => {
  const { code, text } = await run(['instances', '--help'])

  expect(code).toBe(0)
  for (const name of ['SERVER', 'TOKEN', 'ENV', 'ZONE', 'JSON', 'TIMEOUT']) {
    expect(text).toContain(`ROLLCALL_${name}`)
  }
})

test('--version prints the version of the program, but is an option of register', async () => {
  expect(await run(['--version'])).toMatchObject({ code: 0, out: ['1.2.3'] })
  expect(await run(['version'])).toMatchObject({ code: 0, out: ['1.2.3'] })
  const { err } = await run(['register', '--version'])
  expect(err).toEqual([expect.stringMatching(/--version <VERSION>' argument missing/)])
})
