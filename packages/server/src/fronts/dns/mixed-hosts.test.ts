import { expect, test } from 'vitest'
import { setUpDns } from './testing/set-up.ts'

const [NAMED, NUMBERED] = ['tcp://ns.rollcall:1', 'tcp://10.0.0.1:1']

test.for([
  [[[NUMBERED], [NAMED]], 'A', ['db.service.rollcall']],
  [[[NUMBERED], [NAMED]], 'SRV', []],
  [[[NUMBERED], [NAMED, NUMBERED]], 'A', []],
  [[[NUMBERED]], 'A', []],
  [[[NAMED]], 'A', []],
] as const)(
  'with the addresses %j, %s records omit a host name in %j',
  async ([all, type, names]) => {
    await using dns = await setUpDns()
    for (const [id, addresses] of all.entries())
      dns.app.register({ service: 'db', id: `db-${id}` }, { addresses: [...addresses] })
    dns.look('db.service.rollcall', type)
    expect(dns.app.shortfalls.of('mixed').map(({ name }) => name)).toEqual(names)
  },
)
