import type { Problem } from '@rollcall/checks'
import type { InstanceAt, Registration } from '@rollcall/client'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock, instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Predecessor } from './predecessor.ts'
import { offersOf, type NamingOptions } from './registrations.ts'
import { SelfRegistration } from './self-registration.ts'
import { rulesOf } from './testing/rules.ts'
import { socketOn, surveyOf } from './testing/surveys.ts'

const rules = rulesOf('match: {}, name: shop, checks: [{ target: tcp, interval: 60s }]')
const inherited = offersOf(surveyOf([socketOn(80), socketOn(81)]), { rules })
  .slice(1)
  .map(({ registration }) => registration)

/** A new agent, on a machine where the listener on port 81 has ended. */
function setUp(naming: NamingOptions) {
  const clock = new FakeClock()
  const calls: string[] = []
  const state: { naming: NamingOptions; problem?: Problem; error?: Error } = { naming }
  const note = (verb: string) => (at: InstanceAt & Partial<Registration>) => {
    const status = verb === 'put' ? ` ${at.body?.status}` : ''
    if (at.id !== 'box') calls.push(`${verb} ${at.service} ${at.id}${status}`)
  }
  const self = new SelfRegistration({
    registrar: { put: note('put'), remove: note('remove') },
    cancelInherited: note('cancel'),
    survey: () =>
      state.error ? Promise.reject(state.error) : Promise.resolve(surveyOf([socketOn(80)])),
    uptimeMs: () => 0,
    naming: () => state.naming,
    prober: { probe: () => Promise.resolve(state.problem) },
    clock,
    random: () => 0.5,
    log: silentLog,
  })
  return { clock, calls, state, self }
}

test('keeps an instance until its checks have a verdict, and cancels one whose listener has ended', async () => {
  const { clock, calls, state, self } = setUp({ rules })
  state.problem = { reason: 'it hangs', isClosed: false }
  await using _ = start(self)
  await clock.advance(0)
  self.inherit(inherited)
  await clock.advance(0)
  expect(calls.splice(0)).toEqual(['cancel shop box:81', 'put shop box:80 up'])
  await clock.advance(61_000)
  expect(calls).toEqual(['put shop box:80 down'])
})

test('an instance keeps its name until the rules of the registry have arrived', async () => {
  const { clock, calls, state, self } = setUp({ rules: [], isIncomplete: true })
  self.inherit(inherited)
  await using _ = start(self)
  await clock.advance(120_000)
  expect(calls.splice(0)).toEqual(['cancel shop box:81', 'put shop box:80 up'])
  state.naming = { rules: [] }
  await clock.advance(2_000)
  expect(calls).toEqual(['put api box:80 up', 'remove shop box:80'])
})

test('a machine without free files keeps its instances', async () => {
  const { clock, calls, state, self } = setUp({ rules })
  await using _ = start(self)
  await clock.advance(1_000)
  state.error = Object.assign(new Error('too many open files'), { code: 'EMFILE', syscall: 'open' })
  await clock.advance(10_000)
  expect(calls).toEqual(['put shop box:80 up'])
})

test('inherits only what an agent has registered, in the env and zone of the machine', async () => {
  const own = { id: 'box:80', tags: ['agent'], metadata: { bind: '::' } }
  const others = [{ env: 'e' }, { zone: 'z' }, { tags: [] }, { id: 'b:80' }, { persistent: true }]
  const instances = [{ service: 'own' }, ...others].map((one) => instanceOf({ ...own, ...one }))
  const predecessor = await Predecessor.find({
    client: {
      instance: () => Promise.resolve(instanceOf({ id: 'box' })),
      instancesOn: () => Promise.resolve({ instances }),
      cancel: () => Promise.resolve(),
    },
    hostname: 'box',
    session: 1,
    log: silentLog,
  })
  expect(await predecessor?.registrations()).toMatchObject([{ service: 'own', id: 'box:80' }])
})
