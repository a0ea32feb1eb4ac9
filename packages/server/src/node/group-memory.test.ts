import { expect, test } from 'vitest'
import { groupMemoryLimit } from './group-memory.ts'

const UNIT = '0::/a.slice/a-b.slice/rollcall.service\n'
const OWN = 'a.slice/a-b.slice/rollcall.service/memory.max'
const NONE = Number.POSITIVE_INFINITY

test.for<readonly [string, string, Record<string, string>, number]>([
  ['the parent slice', UNIT, { [OWN]: 'max\n', 'a.slice/a-b.slice/memory.max': '500\n' }, 500],
  ['a higher slice', UNIT, { [OWN]: '900\n', 'a.slice/memory.max': '500\n' }, 500],
  ['the unit, if that is lower', UNIT, { [OWN]: '300\n', 'a.slice/memory.max': '500\n' }, 300],
  ['MemoryHigh', UNIT, { 'a.slice/memory.high': '400\n', 'a.slice/memory.max': '500\n' }, 400],
  ['a container', '0::/\n', { 'memory.max': '500\n' }, 500],
  [
    'version 1',
    '5:cpu:/x\n4:memory:/a.slice/r.service\n0::/\n',
    { 'memory/a.slice/memory.limit_in_bytes': '500\n' },
    500,
  ],
  ['no other slice', UNIT, { [OWN]: 'max\n', 'other.slice/memory.max': '500\n' }, NONE],
  ['no group that the process has left', '0::/../other\n', { 'memory.max': '500\n' }, NONE],
  ['nothing on other systems', '', { 'memory.max': '500\n' }, NONE],
])('takes the limit of %s', ([, groups, files, limit]) => {
  const read = (path: string): string =>
    path === '/proc/self/cgroup' ? groups : (files[path.replace('/sys/fs/cgroup/', '')] ?? '')
  expect(groupMemoryLimit(read)).toBe(limit)
})
