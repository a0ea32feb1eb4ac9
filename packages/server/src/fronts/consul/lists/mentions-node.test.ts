import { escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { mentionsNode } from './mentions-node.ts'

const NOTHING = { foreign: '', addresses: [], hostname: '' }

test.for([
  ['web-1', 'a', { foreign: 'consul {"id":"a","node":"Web-1"}' }],
  ['rack "ü"', 'a', { foreign: `consul ${JSON.stringify({ node: 'Rack "Ü"' })}` }],
  ['fd00::a', 'a', { addresses: ['http://127.0.0.1:80', 'http://[FD00::A]:80'] }],
  ['web-1', 'a', { hostname: 'WEB-1' }],
  ['订单 a', escapeName('订单 A'), {}],
] as const)('finds the node %s in the instance %s with %j', ([node, id, texts]) => {
  expect(mentionsNode(node)(id, { ...NOTHING, ...texts })).toBe(true)
  expect(mentionsNode('web-2')(id, { ...NOTHING, ...texts })).toBe(false)
})
