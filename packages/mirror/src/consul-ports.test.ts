import { expect, test } from 'vitest'
import { portsOf } from './consul-ports.ts'

const ADMIN = { Name: 'admin', Port: 9000, Default: false }
const HTTP = { Name: 'http', Port: 8080, Default: true }

test.each([0, 8080, undefined])('takes the default of the named ports if Port is %s', (Port) => {
  expect(portsOf({ Service: 'web', Port, Ports: [ADMIN, HTTP], Meta: { team: 'a' } })).toEqual({
    port: 8080,
    metadata: { team: 'a', 'port-admin': '9000', 'port-http': '8080' },
    notice: expect.stringContaining('"web" has named ports'),
  })
})

test('takes the first port if none is the default, and replaces no key of the original', () => {
  const Meta = { 'port-admin': 'closed' }

  expect(portsOf({ Port: 0, Ports: [ADMIN], Meta })).toMatchObject({ port: 9000, metadata: Meta })
})

test.each([[undefined], [null], [[]]])('changes nothing if Ports is %j', (Ports) => {
  expect(portsOf({ Port: 80, Ports, Meta: { a: 'b' } })).toEqual({ port: 80, metadata: { a: 'b' } })
})

test('warns of an instance without any port', () => {
  expect(portsOf({ Service: 'web', Port: 0 }).notice).toContain('"web" is listed without a port')
})
