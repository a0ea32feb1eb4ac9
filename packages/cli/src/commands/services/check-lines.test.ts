import { expect, test } from 'vitest'
import { run } from '../../testing/run.ts'
import { standIn } from '../../testing/stand-in.ts'

const PLAIN = { env: 'e', zone: 'z', addresses: [], version: '', weight: 1, tags: [], metadata: {} }
const WARNING = {
  ...PLAIN,
  id: 'a',
  status: 'up',
  protocol: 'consul',
  checkStates: [
    { id: 'web', kind: 'called', status: 'passing', note: '' },
    { id: 'disk', kind: 'reported', status: 'warning', note: 'nearly\nfull', ttlMs: 30_000 },
  ],
}
const FAILING = {
  ...PLAIN,
  id: 'b',
  status: 'down',
  statusReason: 'refused',
  protocol: 'eureka',
  aliases: ['shop'],
  metadata: { 'rollcall.checks': 'tcp://h:80' },
}
const CHECKS = [
  'INSTANCE CHECK STATE TTL NOTE',
  'a web passing - -',
  'a disk warning 30 s nearly\\u000afull',
]

async function linesOf(line: string, body: object, isTerminal = false): Promise<string[]> {
  await using registry = await standIn(({ path }) => ({
    status: 200,
    body: path.endsWith('/overdue') ? { count: 0, instances: [], unanswered: [] } : body,
  }))
  const { out } = await run([...line.split(' '), '--server', registry.url], { isTerminal })
  return out.map((row) => row.replaceAll(/ +/g, ' '))
}

test('instances adds the protocol and the checks after its other columns', async () => {
  const view = { instances: [WARNING, FAILING], protected: null }
  expect(await linesOf('instances web', view)).toEqual([
    'ID ENV ZONE STATUS ADDRESSES VERSION WEIGHT TAGS HEARTBEAT PROTOCOL ALIASES CHECKS',
    'a e z up - - 1 - - consul - web passing; disk warning (nearly\\u000afull)',
    'b e z down - - 1 - - eureka shop tcp://h:80 (refused)',
  ])
  const inTerminal = await linesOf('instances web', view, true)
  expect(inTerminal.slice(3)).toEqual(['', ...CHECKS, 'b tcp://h:80 critical - refused'])
})

test('explain lists the checks of the instance', async () => {
  const answer = { verdict: 'visible', sentence: '', elsewhere: [], history: [], instance: WARNING }
  expect((await linesOf('explain web a', answer)).slice(2)).toEqual(['', ...CHECKS])
})

test.each([
  [{ status: 'up' }, 'passing'],
  [{ status: 'starting' }, 'starting'],
  [{ status: 'out_of_service' }, '-'],
  [{ status: 'out_of_service', clientValues: { status: 'up' } }, 'passing'],
  [{ status: 'up', clientValues: { status: 'down' } }, 'critical'],
])('the check of an instance with %j has the state "%s"', async (fields, state) => {
  const instances = [{ ...FAILING, statusReason: undefined, ...fields }]
  const lines = await linesOf('instances web', { instances, protected: null }, true)
  expect(lines.at(-1)).toBe(`b tcp://h:80 ${state}`)
})
