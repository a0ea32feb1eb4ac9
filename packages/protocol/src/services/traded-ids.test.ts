import { expect, test } from 'vitest'
import { tradedIdWarning } from './traded-ids.ts'

const copy = (id: string, hostname = 'east', tags: string[] = []) => ({ id, hostname, tags })
const FIRST = copy('east')
const SECOND = copy('east:81')

test.each([FIRST, SECOND])('the drain of $id warns, and counts only default ids', (drained) => {
  const instances = [FIRST, SECOND, copy('east:82'), copy('own'), copy('west', 'west')]
  expect(tradedIdWarning(drained, instances)).toContain(
    '3 copies on east have default ids, and the first to start gets the id east.',
  )
})

test.each([
  ['it is the only copy', FIRST, [FIRST]],
  ['no copy has the bare hostname as its id', SECOND, [SECOND, copy('east:82')]],
  ['it has its own id', copy('own'), [FIRST, SECOND, copy('own')]],
  ['the other id only starts with the hostname', FIRST, [FIRST, copy('east-2')]],
  ['the other copy is on another machine', FIRST, [FIRST, copy('east:81', 'west')]],
  ['an agent has registered the other copy', FIRST, [FIRST, copy('east:81', 'east', ['agent'])]],
])('the drain of an instance does not warn if %s', (...[, drained, instances]) => {
  expect(tradedIdWarning(drained, instances)).toBeUndefined()
})
