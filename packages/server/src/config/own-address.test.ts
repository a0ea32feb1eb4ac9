import { expect, test } from 'vitest'
import { loadConfig } from './load-config.ts'

function advertised(flags: Readonly<Record<string, string>>): string | undefined {
  return loadConfig({
    flags: { http: '0.0.0.0:7070', ...flags },
    env: {},
    readFile: () => '',
    hostname: 'n1',
    machineAddresses: () => ['10.0.0.5', 'fd00::5'],
  }).config.advertise
}

test.each([
  [{ join: 'n10:7070,n1:7070' }, 'n1:7070'],
  [{ join: 'n10.nodes.svc:7070,n1.nodes.svc:7070' }, 'n1.nodes.svc:7070'],
  [{ join: 'n1:7070,n2:7070', id: 'N2.example.org' }, 'n2:7070'],
  [{ join: '10.0.0.50:7070,10.0.0.5:7070' }, '10.0.0.5:7070'],
  [{ join: '[fd00::5]:7070,[fd00::6]:7070', http: '[::]:7070' }, '[fd00::5]:7070'],
  [{ join: '10.0.0.5:7070,10.0.0.5:7072', http: '0.0.0.0:7072' }, '10.0.0.5:7072'],
  [{ join: 'n1:7070', advertise: 'outside:17070' }, 'outside:17070'],
])('a node with %o advertises %s', (flags, address) => {
  expect(advertised(flags)).toBe(address)
})

test.each([
  { join: 'n2:7070,10.0.0.6:7070' },
  { join: 'n1:7071' },
  { join: 'n1.east.org:7070,n1.west.org:7070' },
  { join: 'n1.west.org:7070', id: 'n1.east.org' },
  { join: '10.0.0.6:7070', id: '10' },
  { join: 'n1:7070', http: '10.0.0.5:7070' },
])('a node with %o takes no address from its list', (flags) => {
  expect(advertised(flags)).toBeUndefined()
})
