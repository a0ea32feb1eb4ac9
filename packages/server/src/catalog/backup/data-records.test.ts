import { expect, test } from 'vitest'
import { selfRegistrationOf } from '../../consul/index.ts'
import { isData } from './data-records.ts'

const entry = (key: string, lease = 0, value = {}) => ({
  key,
  lease,
  value: Buffer.from(JSON.stringify(value)),
})
const consul = (via?: string) => ({
  foreign: `consul ${JSON.stringify({ id: 'a', node: 'n', via })}`,
})

test('what clients and agents write again by themselves is no data', () => {
  const keys =
    'i/0 i/1 n/0/pool r/1/machine/web-1 r/1/!v/machine h/web-1 x/app/1.2.3.4:1 u/s m/h/a g/a/gen'
  const entries = [
    ...keys.split(' ').map((key) => entry(key)),
    entry('k/leader', 7),
    entry('p/prod/web/z/a', 0, consul()),
    entry('p/prod/web/z/a/edits'),
  ]
  expect(entries.filter((one) => isData(one, selfRegistrationOf))).toEqual([])
})

test('what people enter is data', () => {
  const keys =
    'k/a i/10 r/10/machine/web-1 r/1/alarm/cpu t/0/alarm/cpu y/db s/app/flow g/a/spec g/a/c/1 p/prod/db/z/a'
  const entries = [
    ...keys.split(' ').map((key) => entry(key)),
    entry('p/prod/db/z/b', 0, consul('catalog')),
  ]
  expect(entries.filter((one) => !isData(one, selfRegistrationOf))).toEqual([])
})
