import { expect, test } from 'vitest'
import { fingerprintOf } from './fingerprint.ts'
import { releaseSteps } from './steps.ts'

const DNS = 'tests/src/conformance/dns'
const GUIDE = 'Forward the zone:\n\n```bind\nzone "rollcall";\n```\n'
const CHECKOUT = {
  'CHANGELOG.md': 'Changes',
  'docs/use/dns.md': GUIDE,
  'docs/use/keys.md': '```sh\nrollcall kv get a\n```\n',
  'packages/server/src/node.ts': 'node',
  'packages/server/src/node.test.ts': 'test',
  'scripts/release/table.ts': 'table',
  'tests/src/support/http.ts': 'http',
  'tests/src/support/other.ts': 'other',
  [`${DNS}/bind.test.ts`]: `import { start } from './resolvers.ts'`,
  [`${DNS}/resolvers.ts`]: `import '../../support/http.ts'; inManual('use/dns.md', 'bind')`,
  'tests/src/conformance/nacos/nacos.test.ts': 'nacos',
}
const VERSIONS = 'Node 24.1.0, etcd 3.6.1'
const STEPS = releaseSteps(Object.keys(CHECKOUT))
const ALL = STEPS.map(({ name }) => name)
const TEST_RUNS = ALL.filter((name) => /^(check|test|long|node)/.test(name))

/** Returns the steps whose results a change invalidates. `undefined` deletes a file. */
function invalidatedBy(change: Record<string, string | undefined>) {
  const filesOf = (texts: Record<string, string | undefined>) =>
    new Map(
      Object.entries(texts).flatMap(([path, text]) =>
        text === undefined ? [] : [[path, Buffer.from(text)] as const],
      ),
    )
  const [before, after] = [filesOf(CHECKOUT), filesOf({ ...CHECKOUT, ...change })]
  return STEPS.filter(
    (step) => fingerprintOf(step, before, VERSIONS) !== fingerprintOf(step, after, VERSIONS),
  ).map(({ name }) => name)
}

test('all results hold while no file changes', () => {
  expect(invalidatedBy({})).toEqual([])
})

test.for([
  ['a changed source file', { 'packages/server/src/node.ts': 'edon' }],
  ['a deleted source file', { 'packages/server/src/node.ts': undefined }],
  [
    'a renamed source file',
    { 'packages/server/src/node.ts': undefined, 'packages/server/src/main.ts': 'node' },
  ],
  ['a changed dependency', { 'package-lock.json': '{}' }],
  ['a source file in a folder named tests', { 'packages/cli/src/tests/run.ts': '' }],
  ['a file of an unknown kind', { 'deploy/new.conf': '' }],
] as const)('%s invalidates all results', ([, change]) => {
  expect(invalidatedBy(change)).toEqual(ALL)
})

test.for([
  ['the prose of a guide', { 'docs/use/dns.md': `${GUIDE}More.\n` }],
  ['a code block that no conformance test runs', { 'docs/use/keys.md': '```sh\nls\n```\n' }],
  ['an image of the manual', { 'docs/images/cluster.png': 'pixels' }],
  ['the changelog', { 'CHANGELOG.md': 'More changes' }],
  ['a unit test', { 'packages/server/src/node.test.ts': 'changed' }],
  ['a helper that no other step uses', { 'tests/src/support/other.ts': 'changed' }],
  ['the release command', { 'scripts/release/table.ts': 'changed' }],
] as const)('a change of %s invalidates only the test runs', ([, change]) => {
  expect(invalidatedBy(change)).toEqual(TEST_RUNS)
})

test.for([
  ['a code block of a guide', { 'docs/use/dns.md': GUIDE.replace('rollcall', 'consul') }],
  ['an indirectly imported helper', { 'tests/src/support/http.ts': 'changed' }],
] as const)('a change of %s also invalidates the conformance file that uses it', ([, change]) => {
  expect(invalidatedBy(change)).toEqual([...TEST_RUNS, 'conformance/dns/bind'])
})

test('a change of a conformance file invalidates that file and the steps that check its code', () => {
  expect(invalidatedBy({ 'tests/src/conformance/nacos/nacos.test.ts': 'changed' })).toEqual([
    'check',
    'test',
    'node/20',
    'node/24',
    'conformance/nacos/nacos',
  ])
})

test('a new file in a folder of tests invalidates the steps that run this folder', () => {
  expect(invalidatedBy({ 'tests/src/members/new.test.ts': 'new' })).toEqual([
    ...TEST_RUNS,
    ...['3.4', '3.5', '3.7'].map((release) => `etcd/${release}/members`),
  ])
})

test('another version of a program invalidates a result', () => {
  for (const step of STEPS) {
    const before = fingerprintOf(step, new Map(), VERSIONS)
    expect(fingerprintOf(step, new Map(), 'Node 24.1.0, etcd 3.6.2')).not.toBe(before)
  }
})
