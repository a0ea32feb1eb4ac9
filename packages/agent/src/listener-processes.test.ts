import { DISPLACED_METADATA_KEY, RegistryError } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { isDisplacedBy, ListenerProcesses } from './listener-processes.ts'
import type { Offer } from './registrations.ts'
import { socketOn } from './testing/surveys.ts'

function offerOf(startUptimeMs: number, ...tags: string[]): Offer {
  const body = { addresses: [], tags: ['agent', ...tags], metadata: { bind: '::' } }
  const { process } = socketOn(80, { startUptimeMs })
  return {
    registration: { service: 'api', id: 'box:80', body },
    checks: [],
    isRemote: false,
    process,
  }
}

function setUp(offer = offerOf(1_000)) {
  const processes = new ListenerProcesses(() => 5_000)
  processes.set([offer])
  return { processes, sent: processes.prepare(offer.registration) }
}

test.each([
  ['the same process', offerOf(1_000, 'blue'), true],
  ['a later process with the same pid', offerOf(2_000), false],
  ['a process that has got the tag keep-listed', offerOf(1_000, 'keep-listed'), false],
])('a late refusal, and %s', (_, next, isWithdrawn) => {
  const { processes, sent } = setUp()
  processes.set([next])
  processes.withdraw(sent, 'displaced')
  expect(processes.isWithdrawn(next.registration)).toBe(isWithdrawn)
})

test('a confirmation is forgotten with its listener', () => {
  const { processes, sent } = setUp()
  processes.confirm(sent)
  processes.set([])
  processes.set([offerOf(2_000)])
  processes.withdrawConfirmed(processes.prepare(sent), 'cancelled')
  expect(processes.isWithdrawn(sent)).toBe(true)
})

test('a start time after the uptime gives no negative age', () => {
  expect(setUp(offerOf(9_000)).sent.discovery?.()).toEqual({ processAgeMs: 0, listenerAgeMs: 0 })
})

test('the loss of an id is expected, but not that of the machine, a cancel or another refusal', () => {
  const { registration } = offerOf(0)
  const taken = new RegistryError('superseded', '')
  const cancelled = new RegistryError('superseded', '', { details: { cancelled: true } })
  const errors = [taken, cancelled, new RegistryError('forbidden', '')]
  expect(errors.map((error) => isDisplacedBy(error, registration))).toEqual([true, false, false])
  expect(isDisplacedBy(taken, { ...registration, body: { addresses: [], tags: ['agent'] } })).toBe(
    false,
  )
})

test.each([
  ['displaced', 1_000, true],
  ['displaced', 2_000, false],
  ['cancelled', 1_000, false],
] as const)(
  'after a process was %s, the next agent omits one that started at %i: %s',
  (withdrawal, startMs, isOmitted) => {
    const { processes, sent } = setUp()
    processes.withdraw(sent, withdrawal)
    const { body } = processes.withDisplaced({
      service: 'infra.machine',
      id: 'box',
      body: { addresses: [] },
    })
    const next = new ListenerProcesses(() => 9_000, body.metadata?.[DISPLACED_METADATA_KEY])
    next.set([offerOf(startMs)])
    expect(next.isWithdrawn(sent)).toBe(isOmitted)
  },
)

test('hands up to 256 listeners on through several agents, and adds no metadata without any', () => {
  const machine = { service: 'infra.machine', id: 'box', body: { addresses: [] } }
  const offers = Array.from({ length: 300 }, (_, port) => {
    const offer = offerOf(1_000)
    return { ...offer, registration: { ...offer.registration, id: `box:${port}` } }
  })
  const after = (earlier?: ListenerProcesses) => {
    const left = earlier?.withDisplaced(machine).body.metadata?.[DISPLACED_METADATA_KEY]
    const processes = new ListenerProcesses(() => 5_000, left)
    processes.set(offers)
    return processes
  }
  const first = after()
  expect(first.withDisplaced(machine)).toBe(machine)
  for (const { registration } of offers) first.withdraw(first.prepare(registration), 'displaced')
  const third = after(after(first))
  expect(offers.filter(({ registration }) => third.isWithdrawn(registration))).toHaveLength(256)
})
