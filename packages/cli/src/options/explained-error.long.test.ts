import { invalidArgument } from '@rollcall/protocol'
import { Command } from 'commander'
import { expect, test, vi } from 'vitest'
import { openRegistry } from '../testing/registry.ts'
import { withOptionName } from './explained-error.ts'
import { withFilters } from './filters.ts'

const REGISTER = 'register a b --address http://127.0.0.1:1'
const LONG = 'x'.repeat(129)

test.each([
  ['register a b --address nowhere', /^--address must be .*:\/\/.*, not "nowhere"\.$/],
  [`${REGISTER} --ttl 3s`, /^--ttl must be from 9s to 1440m\.$/],
  [`${REGISTER} --weight 2000000`, /^--weight must be /],
  [
    `${REGISTER} --tag ${'x'.repeat(5_000)}`,
    /^--tag needs 5000, but the limit for tag characters is 4096\.$/,
  ],
  [`services --env ${LONG}`, /^--env must be /],
  [`instances a --zone ${LONG}`, /^--zone must be /],
  ['ns create a/B', /^The argument <path> must be .*, not "B"\.$/],
  ['locks --server ftp://127.0.0.1:1', /^--server: .* must be a URL /],
  ['locks --token é', /^--token: /],
  [`drain ${LONG} c`, /^The argument <service> must be /],
  ['work g --count 1 --weight 0 -- true', /^--weight/],
  [`work g --count 1 --label k=${'x'.repeat(2_000)} -- true`, /^--label /],
  ['group put g --count 1 --grace 9999999m', /^--grace must be at most 1440m\.$/],
  ['ns create a --match (', /^--match: /],
])('the error of line %# names what the user typed', async (line, sentence) => {
  await using registry = await openRegistry()
  const { code, err } = await registry.run(line.split(' '))
  expect(err).toEqual([expect.stringMatching(sentence)])
  expect(code).not.toBe(0)
})

test('register names the option also while it runs a program', async () => {
  await using registry = await openRegistry()
  const running = registry.begin(`${REGISTER} --tag ${'x'.repeat(5_000)} -- sleep 60`.split(' '))

  const message = await vi
    .waitUntil(() => running.err[0], 20_000)
    .finally(() => running.signal('SIGTERM'))
  await running.code

  expect(message).toMatch(/^a is not registered: --tag needs 5000/)
})

test('names a variable, and keeps the details for programs', async () => {
  await using registry = await openRegistry()
  const { err } = await registry.run(['services', '--json'], { env: { ROLLCALL_ENV: LONG } })
  expect(JSON.parse(err.join(''))).toMatchObject({
    code: 'invalid_argument',
    detail: expect.stringMatching(/^ROLLCALL_ENV must be /),
    details: { field: 'query.env' },
  })
})

// The details are those of a node of 0.4.0.
test.for([
  [{ field: 'query', unknown: 'tag' }, 'lacks --tag for this command'],
  [{ field: 'query', unknown: 'metadata.a' }, 'lacks --meta for this command'],
  [{ field: 'query', unknown: 'details' }, 'lacks a parameter for this command'],
  [{ field: 'query.tag', reason: 'must appear only once, as a text' }, 'takes only one --tag'],
] as const)('the refusal %j says that the node is older', ([details, lack]) => {
  const command = withFilters(new Command()).parse(['--tag', 'a', '--meta', 'a=b'], {
    from: 'user',
  })
  expect(withOptionName(invalidArgument('Refused.', details), command).message).toBe(
    `This node runs an earlier release, which ${lack}. Upgrade it, or name a newer node in --server.`,
  )
})
