import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { FACT_NAMES, FACTS } from './facts.ts'
import { laterFactsOf, wholeContentParts } from './record-codec.ts'

const { content } = setUpPlane().register().instance.record
const LATER = FACT_NAMES.slice(8)

test('content is written with each fact, in the order of their declaration', () => {
  const named = { ...content, ...Object.fromEntries(FACT_NAMES.map((name) => [name, name])) }
  const parts = wholeContentParts(named, { origin: () => 0 })

  expect(parts.filter((part) => typeof part === 'string')).toEqual(FACT_NAMES)
})

test.for(LATER)('the later facts end with %s, if no fact after it is present', (name) => {
  const absent = Object.fromEntries(LATER.map((one) => [one, FACTS[one].absent]))
  const before = Object.values(absent).slice(0, LATER.indexOf(name))

  expect(laterFactsOf({ ...content, ...absent, [name]: 'x' })).toEqual([...before, 'x'])
})
