import type { InstanceAt } from '@rollcall/client'
import { RegistryError, type Instance } from '@rollcall/protocol'
import { deferred, silentLog, start, type Logger } from '@rollcall/runtime'
import { FakeClock, instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { NamingOptions } from './registrations.ts'
import { warnIfDrained } from './renamed-drain.ts'
import { SelfRegistration } from './self-registration.ts'
import { rulesOf } from './testing/rules.ts'
import { registrationsOf, socketOn, surveyOf } from './testing/surveys.ts'

const LOOK_EVERY_MS = 2_000
const DRAINED = instanceOf({ statusOverride: 'out_of_service' })
const SHOP = { rules: rulesOf('match: {}, name: shop') }
const WARNING = 'warn {"service":"api","id":"box:80","renamedTo":"shop"}'

/** An agent with the listener `api` on port 80. The registry answers its reads with `answer`. */
function setUp(answer: () => Promise<Instance>) {
  const clock = new FakeClock()
  const calls: string[] = []
  const state = { naming: { rules: [] } as NamingOptions, survey: surveyOf([socketOn(80)]) }
  const note = (verb: string) => (at: InstanceAt) => void calls.push(`${verb} ${at.service}`)
  const log: Logger = { ...silentLog, warn: (facts) => calls.push(`warn ${JSON.stringify(facts)}`) }
  const instance = (at: InstanceAt): Promise<Instance> => {
    note('read')(at)
    return answer()
  }
  const self = new SelfRegistration({
    registrar: { put: () => {}, remove: note('remove') },
    cancelInherited: note('cancel'),
    onRename: (rename) => void warnIfDrained({ instance }, rename, log),
    survey: async () => state.survey,
    uptimeMs: () => 0,
    naming: () => state.naming,
    prober: { probe: () => deferred<undefined>().promise },
    clock,
    random: () => 0.5,
    log,
  })
  const change = async (changes: Partial<typeof state>): Promise<void> => {
    await clock.advance(0)
    Object.assign(state, changes)
    await clock.advance(LOOK_EVERY_MS)
  }
  return { calls, state, self, change }
}

test.for([
  ['without checks', SHOP],
  ['with undecided checks', { rules: rulesOf('match: {}, name: shop, checks: [{ target: tcp }]') }],
] as const)('warns if a rule %s renames a drained listener', async ([, naming]) => {
  const { calls, self, change } = setUp(async () => DRAINED)
  await using _ = start(self)
  await change({ naming })
  expect(calls).toEqual(['read api', 'remove api', WARNING])
})

test('warns if the listener had another name under the previous agent', async () => {
  const { calls, state, self, change } = setUp(async () => DRAINED)
  state.naming = SHOP
  self.inherit(registrationsOf(state.survey).slice(1))
  await using _ = start(self)
  await change({})
  expect(calls).toEqual(['read api', 'cancel api', WARNING])
})

test.for([
  ['has no override', async () => instanceOf()],
  ['has the override "up"', async () => instanceOf({ statusOverride: 'up' })],
  ['cannot be read', () => Promise.reject(new RegistryError('forbidden', 'No.'))],
  ['has an empty answer', async () => undefined as never],
] as const)('renames a listener that %s without a warning', async ([, answer]) => {
  const { calls, self, change } = setUp(answer)
  await using _ = start(self)
  await change({ naming: SHOP })
  expect(calls).toEqual(['read api', 'remove api'])
})

test.for([
  ['another program at its port', socketOn(80, { name: 'web', pid: 200 })],
  ['another port of its process', socketOn(81, { name: 'web' })],
] as const)('%s is not a rename of a listener', async ([, socket]) => {
  const { calls, self, change } = setUp(async () => DRAINED)
  await using _ = start(self)
  await change({ survey: surveyOf([socket]) })
  expect(calls).toEqual(['remove api'])
})

test('cancels the old name without waiting for the registry, so that the new one has room', async () => {
  const { calls, self, change } = setUp(() => deferred<Instance>().promise)
  await using _ = start(self)
  await change({ naming: SHOP })
  expect(calls).toEqual(['read api', 'remove api'])
})
