import { Prober } from '@rollcall/checks'
import type { InstanceAt, Registration } from '@rollcall/client'
import { RegistryError, type ErrorCode } from '@rollcall/protocol'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock, instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { SelfRegistration, type Changes, type MachineLoss } from './self-registration.ts'
import { socketOn, surveyOf } from './testing/surveys.ts'

const LOOK_EVERY_MS = 2_000
const BOOTED_MS = 60_000

function setUp() {
  const clock = new FakeClock()
  const startMs = clock.monotonicMs()
  const told: string[] = []
  const warnings: string[] = []
  const puts: Registration[] = []
  const changes: Changes[] = []
  const losses: MachineLoss[] = []
  const machine = { survey: surveyOf([socketOn(80)]), looks: 0, pending: Promise.resolve() }
  const name = ({ service, id }: InstanceAt) => `${service} ${id}`
  const self = new SelfRegistration({
    registrar: {
      put: (registration) => {
        told.push(`put ${name(registration)}`)
        puts.push(registration)
      },
      remove: (at) => told.push(`remove ${name(at)}`),
    },
    survey: async () => {
      machine.looks += 1
      await machine.pending
      return machine.survey
    },
    uptimeMs: () => BOOTED_MS + clock.monotonicMs() - startMs,
    naming: () => ({ rules: [] }),
    prober: new Prober(clock),
    clock,
    random: () => 0.5,
    log: { ...silentLog, warn: (_facts, message) => warnings.push(message) },
    onChanges: (change) => changes.push(change),
    onMachineLost: (loss) => losses.push(loss),
  })
  const last = (service: string) => puts.findLast((put) => put.service === service)
  const lose = (service: string, code: ErrorCode, details = {}) => {
    const registration = last(service)
    if (registration) self.lost(registration, new RegistryError(code, 'Gone.', { details }))
    return registration
  }
  return { clock, told, warnings, changes, losses, machine, self, lose, last }
}

test('registers the machine and its services at once, and nothing again without changes', async () => {
  const { clock, told, changes, machine, self } = setUp()
  await using _ = start(self)

  await clock.advance(0)
  expect(told).toEqual(['put infra.machine box', 'put api box:80'])
  expect(changes[0]?.appeared).toHaveLength(2)

  await clock.advance(10 * LOOK_EVERY_MS)
  expect(machine.looks).toBe(11)
  expect(told).toHaveLength(2)
  expect(changes).toHaveLength(1)
})

test('registers new and changed sockets, and removes closed ones', async () => {
  const { clock, told, changes, machine, self } = setUp()
  await using _ = start(self)
  await clock.advance(0)
  told.length = 0

  machine.survey = surveyOf([socketOn(80), socketOn(81, { name: 'web' })])
  await clock.advance(LOOK_EVERY_MS)
  expect(told.splice(0)).toEqual(['put web box:81'])

  machine.survey = surveyOf([socketOn(80, { pid: 200 }), socketOn(81, { name: 'web' })])
  await clock.advance(LOOK_EVERY_MS)
  expect(told.splice(0)).toEqual(['put api box:80'])
  expect(changes.at(-1)?.changed[0]?.body.metadata?.['pid']).toBe('200')

  machine.survey = surveyOf([socketOn(80, { pid: 200 })])
  await clock.advance(LOOK_EVERY_MS)
  expect(told.splice(0)).toEqual(['remove web box:81'])
  expect(changes.at(-1)?.gone[0]?.service).toBe('web')
})

test.each([
  ['superseded', {}],
  ['already_exists', { displacement: 'final' }],
] as const)(
  'after %s, a listener stays unlisted until its process exits',
  async (code, details) => {
    const { clock, told, machine, self, lose } = setUp()
    await using _ = start(self)
    await clock.advance(0)
    told.length = 0

    lose('api', code, details)
    machine.survey = surveyOf([socketOn(80, { user: 'other' }), socketOn(81, { pid: 300 })])
    await clock.advance(10 * LOOK_EVERY_MS)
    expect(told.splice(0)).toEqual(['put infra.machine box', 'put api box:81'])

    machine.survey = surveyOf([socketOn(80, { pid: 200 }), socketOn(81, { pid: 300 })])
    await clock.advance(LOOK_EVERY_MS)
    expect(told).toEqual(['put infra.machine box', 'put api box:80'])
  },
)

test('the loss of an id concerns the process for which it was confirmed, and not the next one', async () => {
  const { clock, told, machine, self, lose, last } = setUp()
  await using _ = start(self)
  await clock.advance(0)
  const first = last('api')
  if (first) self.registered(first)
  machine.survey = surveyOf([socketOn(80, { pid: 200 })])
  await clock.advance(LOOK_EVERY_MS)
  told.length = 0

  for (const repeated of [['put api box:80'], ['put infra.machine box']]) {
    lose('api', 'superseded')
    await clock.advance(LOOK_EVERY_MS)
    expect(told.splice(0)).toEqual(repeated)
  }
})

test('asks again after a provisional displacement, with the present ages and without a warning', async () => {
  const { clock, told, warnings, machine, self, lose, last } = setUp()
  machine.survey = surveyOf([socketOn(80, { startUptimeMs: BOOTED_MS - 3_000 })])
  await using _ = start(self)
  await clock.advance(0)
  told.length = 0

  lose('api', 'already_exists', { displacement: 'provisional' })
  await clock.advance(5 * LOOK_EVERY_MS)
  expect([told, warnings]).toEqual([['put api box:80'], []])
  expect(last('api')?.discovery?.()).toEqual({ processAgeMs: 13_000, listenerAgeMs: 10_000 })
  expect(last('infra.machine')?.discovery).toBeUndefined()
})

test('registers a rejected service again only with new content', async () => {
  const { clock, told, machine, self, lose } = setUp()
  await using _ = start(self)
  await clock.advance(0)
  told.length = 0

  lose('api', 'forbidden')
  await clock.advance(LOOK_EVERY_MS)
  expect(told).toEqual([])

  machine.survey = surveyOf([socketOn(80, { pid: 200 })])
  await clock.advance(LOOK_EVERY_MS)
  expect(told).toEqual(['put api box:80'])
})

test.each([false, true])('stops when it loses its machine; cancelled: %s', async (cancelled) => {
  const { clock, told, warnings, losses, machine, self, lose } = setUp()
  await using _ = start(self)
  await clock.advance(0)
  told.length = 0

  lose('infra.machine', 'superseded', { cancelled })
  expect(losses).toEqual([
    {
      isCancelled: cancelled,
      machine: { service: 'infra.machine', id: 'box' },
      addresses: '192.0.2.5,2001:db8::5',
    },
  ])

  machine.survey = surveyOf([socketOn(81)])
  await clock.advance(5 * LOOK_EVERY_MS)
  expect([told, warnings, machine.looks]).toEqual([[], [], 1])
})

test('a listener that was lost together with the machine does not stay displaced', async () => {
  const { clock, losses, machine, self, lose, last } = setUp()
  machine.survey = surveyOf([socketOn(80), socketOn(81, { name: 'web', pid: 101 })])
  await using _ = start(self)
  await clock.advance(0)
  lose('api', 'already_exists', { displacement: 'final' })
  await clock.advance(LOOK_EVERY_MS)
  for (const one of [last('infra.machine'), last('web')])
    if (one) self.registered(one, instanceOf({ metadata: { ...one.body.metadata } }))

  lose('web', 'superseded')
  await clock.advance(LOOK_EVERY_MS)
  const sent = lose('infra.machine', 'superseded')?.body.metadata?.['rollcall.displaced']
  expect(sent?.split(',')).toEqual([losses[0]?.displaced, expect.any(String)])
  expect(losses[0]?.machine).toMatchObject({ env: 'prod', zone: 'z1' })
})

test('stops when the signal aborts', async () => {
  const { clock, told, machine, self } = setUp()
  const running = start(self)
  await clock.advance(0)
  machine.survey = surveyOf([])
  await running[Symbol.asyncDispose]()

  await clock.advance(LOOK_EVERY_MS)
  expect(machine.looks).toBe(1)
  expect(told).toHaveLength(2)
})

test('ignores the result of a survey that was running at the stop', async () => {
  const { clock, told, machine, self } = setUp()
  const stopping = new AbortController()
  let finish = () => {}
  machine.pending = new Promise((resolve) => {
    finish = resolve
  })
  const ended = self.run(stopping.signal)
  await clock.advance(0)

  stopping.abort()
  finish()
  await ended
  expect(machine.looks).toBe(1)
  expect(told).toEqual([])
})

test('repeats a forbidden registration until it is confirmed, and reports it once', async () => {
  const { clock, told, warnings, self, lose } = setUp()
  await using _ = start(self)
  await clock.advance(0)
  for (const count of [3, 4]) {
    lose('api', 'forbidden')
    await clock.advance(5 * LOOK_EVERY_MS)
    expect([told.length, told.at(-1)]).toEqual([count, 'put api box:80'])
  }
  const registration = lose('api', 'forbidden')
  if (registration) self.registered(registration)
  await clock.advance(10 * LOOK_EVERY_MS)
  expect([told.length, warnings]).toEqual([4, ['lost a registration']])
})

test.for([
  ['instances', 3],
  ['metadata', 2],
] as const)(
  'repeats a registration over the limit for %s only if room may return',
  async ([what, count]) => {
    const { clock, told, self, lose } = setUp()
    await using _ = start(self)
    await clock.advance(0)
    lose('api', 'limit_exceeded', { what })
    await clock.advance(5 * LOOK_EVERY_MS)
    expect(told).toHaveLength(count)
  },
)

test('registers nothing more after an invalid registration, or after a refusal during its stop', async () => {
  const { clock, told, self, lose } = setUp()
  const running = start(self)
  await clock.advance(0)
  lose('api', 'invalid_argument')
  await clock.advance(10 * LOOK_EVERY_MS)
  await running[Symbol.asyncDispose]()
  lose('api', 'already_exists', { displacement: 'final' })
  await clock.advance(LOOK_EVERY_MS)
  expect(told).toEqual(['put infra.machine box', 'put api box:80'])
})

test.each([
  ['final', 'auxiliary'],
  ['provisional', 'unnamed'],
])('after a %s displacement, the other port of the process is %s', async (displacement, role) => {
  const { clock, machine, self, lose, last } = setUp()
  const roleOf = () => last('api')?.body.metadata?.['rollcall.port-role']
  machine.survey = surveyOf([socketOn(80), socketOn(81)])
  await using _ = start(self)
  await clock.advance(0)

  lose('api', 'already_exists', { displacement })
  await clock.advance(LOOK_EVERY_MS)
  expect(roleOf()).toBe(role)

  machine.survey = surveyOf([socketOn(80, { pid: 200 }), socketOn(81, { pid: 200 })])
  await clock.advance(LOOK_EVERY_MS)
  expect(roleOf()).toBe('unnamed')
})
