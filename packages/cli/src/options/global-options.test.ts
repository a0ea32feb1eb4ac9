import { expect, test } from 'vitest'
import { run } from '../testing/run.ts'
import { refusal, standIn } from '../testing/stand-in.ts'

test.each([
  '--server URL --token kv --json kv get a',
  'kv --server=URL --token=kv get a --json',
  '--server URL members --token kv remove --json a',
  '--json --token kv --server URL members',
  '--json --token kv --server URL lease run --ttl 5s ls -l',
  '--json --token kv --server URL deregister a b',
])('"%s" uses its global options', async (line) => {
  await using registry = await standIn(() => refusal(403, 'forbidden'))

  const { err } = await run(line.replace('URL', registry.url).split(' '))

  expect(registry.seen[0]?.headers.authorization).toBe('Bearer kv')
  expect(JSON.parse(err.join(''))).toMatchObject({ code: 'forbidden' })
})

test.each([
  ['--env a servces', "Unknown command 'servces'. Did you mean services?"],
  ['--env a kv gte', "Unknown command 'gte'. Did you mean get?"],
  ['--server', /^Option '--server <URL,…>' argument missing/],
  ['--env a', /^Usage: rollcall /],
  [
    '--prefix a services',
    "Unknown option '--prefix'. Only --server, --token, --token-file, --ca, --client-cert, --client-key, --env, --zone, --json and --timeout may come before the command.",
  ],
  ['--timeout 1s agent', /^Unknown option '--timeout'/],
  ['lock a ls -l', `Unknown option '-l'. Put "--" before arguments that start with "-".`],
  ['resource import machine a.csv', /got 2\. To name a file, use --file FILE\.$/],
  ['kv put a -v', `Unknown option '-v'. Put "--" before arguments that start with "-".`],
])('"%s" is wrong usage', async (line, sentence) => {
  const { code, err } = await run(line.split(' '))
  expect(code).toBe(2)
  expect(err[0]).toMatch(sentence)
})

test('--json after "--" is no option', async () => {
  const { err } = await run(['cancel', '--', '--json'])
  expect(err).toEqual(["Missing required argument 'id'."])
})
