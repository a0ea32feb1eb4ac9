import { expect, test } from 'vitest'
import {
  multipliedWeight,
  scaleWarningOf,
  weightPatchesOf,
  type WeightChange,
  type WeightedInstance,
} from './weight-scales.ts'

type Facts = Partial<WeightedInstance>

const HUNDRED = { metadata: { weight: '100' } }
const EDITED = { ...HUNDRED, weight: 5, clientValues: { weight: 1 } }

function instanceWith(facts: Facts): WeightedInstance {
  return { id: 'a', zone: 'z', protocol: 'native', status: 'up', weight: 1, metadata: {}, ...facts }
}

function warningOf(facts: Facts, change: WeightChange, ofOthers: Facts = facts) {
  const instance = instanceWith(facts)
  const others = [{ id: 'b' }, { zone: 'y' }].map((key) => instanceWith({ ...ofOthers, ...key }))
  return scaleWarningOf(instance, change, { instances: [instance, ...others], consumers: [] })
}

test('the warning has the weight and the share on each scale, and advises a factor', () => {
  expect(warningOf(HUNDRED, { weight: 50 })?.text).toMatch(
    /^Clients count .*"a".* SDK.* 1 \(33.3%\) to 50 \(96.2%\)\. For Eureka.* 100 \(33.3%\) to 50 \(20%\)\. .*--factor/,
  )
  expect(warningOf(HUNDRED, { weight: 0.5, key: 50 })?.text).toMatch(
    /to 0.5 \(20%\).* to 50 \(20%\)\.$/,
  )
  expect(warningOf({}, { weight: 0 }, HUNDRED)?.text).toMatch(/to 0 \(0%\).* to 0 \(0.5%\)\.$/)
})

test.for<[string, Facts, number, boolean | undefined]>([
  ['one scale', { weight: 10 }, 5, undefined],
  ['rounding', {}, 0.1, undefined],
  ['a key that equals the weight', { ...HUNDRED, weight: 100 }, 50, undefined],
  ['a key that the weight has replaced', EDITED, 1, undefined],
  ['a weight between the scales', HUNDRED, 50, true],
  ['the lower end', HUNDRED, 1, false],
  ['the upper end', HUNDRED, 100, false],
  ['a key that is not a number', { weight: 9, metadata: { weight: 'x' } }, 5, true],
  ['a key that was set after the weight', { ...EDITED, keepsWeightKey: true }, 50, true],
  ['a persistent instance that gets its key back', { ...EDITED, persistent: true }, 1, true],
  ['a persistent instance that stays edited', { ...EDITED, persistent: true }, 2, undefined],
  ['0 for bilibili', { weight: 5, metadata: { weight: '5' }, protocol: 'bilibili' }, 0, true],
])('decides whether a change has opposite effects: %s', ([, facts, weight, isOpposed]) => {
  expect(warningOf(facts, { weight })?.isOpposed).toBe(isOpposed)
})

test('the scale of an instance that is down does not count', () => {
  expect(warningOf({}, { weight: 2 }, { ...HUNDRED, status: 'down' })).toBeUndefined()
})

test('a bilibili consumer counts an instance without the key as 10', () => {
  const service = { consumers: [{ protocol: 'bilibili' }] }
  expect(scaleWarningOf(instanceWith({}), { weight: 2 }, service)?.text).toContain(
    'For bilibili clients, its weight and share go from 10 (100%) to 2 (100%).',
  )
})

test.for<[Facts, number, object[]]>([
  [{ weight: 3 }, 0.1, [{ exactWeight: 0.3 }]],
  [{ weight: 3 }, 1_000_000, [{ weight: 1_000_000 }]],
  [{ ...HUNDRED, weight: 100 }, 0.5, [{ weight: 50 }]],
  [HUNDRED, 0.5, [{ exactWeight: 0.5 }, { metadata: { weight: '50' } }]],
  [EDITED, 0.2, [{ weight: 1 }, { metadata: { weight: '1' } }]],
  [{ weight: 8, metadata: { weight: 'x' } }, 0.5, [{ weight: 4 }, { metadata: { weight: '1' } }]],
])('multiplies %j by %s', ([facts, factor, patches]) => {
  expect(weightPatchesOf(multipliedWeight(instanceWith(facts), factor))).toEqual(patches)
})

test.for(['eureka', 'consul'] as const)(
  'Kratos 2 with %s has its own scale only if an application sets the key on some instances',
  (protocol) => {
    const ten = { protocol, metadata: { weight: '10' } }
    expect(warningOf({ protocol }, { weight: 2 })).toBeUndefined()
    expect(warningOf(ten, { weight: 2 })?.text).not.toContain('Kratos')
    expect(warningOf({}, { weight: 2 }, ten)).toEqual({
      text: expect.stringMatching(
        /Kratos 2 with Eureka.* 100 \(83.3%\) to 2 \(9.1%\)\.$/,
      ) as string,
      isOpposed: true,
    })
    expect(warningOf({}, { weight: 0 }, ten)?.text).toMatch(/to 0 \(0%\)\.$/)
    expect(warningOf({}, { weight: 2 }, { ...ten, status: 'down' })).toBeUndefined()
    expect(warningOf({ protocol }, { weight: 2 }, { ...ten, status: 'down' })?.isOpposed).toBe(true)
  },
)

test("with bilibili's protocol, the weight 50 is more for Kratos 1, and less for Kratos 2", () => {
  expect(warningOf({ protocol: 'bilibili' }, { weight: 50 })).toEqual({
    text: expect.stringMatching(
      /50 \(71.4%\)\. For Kratos 2 with bilibili.* 50 \(20%\)\.$/,
    ) as string,
    isOpposed: true,
  })
})
