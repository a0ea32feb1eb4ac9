import { expect, test } from 'vitest'
import { nacosAddressOf, parseNames, parseNodes, raftAddressOf } from './node-list.ts'

test('nodes on separate machines use the port after the HTTP port for Raft', () => {
  const { nodes, isTrial } = parseNodes('Node1, 10.0.0.2 [2001:db8::3]:7070')

  expect(isTrial).toBe(false)
  expect(nodes.map(raftAddressOf)).toEqual(['node1:7071', '10.0.0.2:7071', '[2001:db8::3]:7071'])
})

test('nodes on loopback are a trial, and may have consecutive ports', () => {
  expect(parseNodes('127.0.0.1:8001,127.0.0.1:8002')).toMatchObject({
    isTrial: true,
    nodes: [{ raftPort: 8_101 }, { raftPort: 8_102 }],
  })
})

test.each([
  ['', '1 to 9 nodes'],
  ['a,b,c,d,e,f,g,h,i,j', '1 to 9 nodes'],
  ['a:80,b:90', 'the same port'],
  ['a,localhost', 'put all on loopback'],
  ['a,A', 'Two nodes would use a:7070'],
  ['localhost:8000,localhost:8100', 'Two nodes would use localhost:8100'],
  ['a:65535', 'choose lower ports'],
  ['a:0', 'takes HOST'],
  ['0.0.0.0', 'takes HOST'],
  ['10.0.0.256', 'takes HOST'],
])('rejects the nodes %j', (text, message) => {
  expect(() => parseNodes(text)).toThrow(message)
})

test('a certificate name may have a wildcard, but no port', () => {
  expect(parseNames('*.Example.com,::1', '--names')).toEqual(['*.example.com', '::1'])
  expect(() => parseNames('a,b:443', '--names')).toThrow('not "b:443"')
})

test('the Nacos port is 1,000 above the HTTP port, if that port exists', () => {
  expect(nacosAddressOf(parseNodes('a:64535').nodes[0])).toBe('a:65535')
  expect(nacosAddressOf(parseNodes('a:64536').nodes[0])).toBeUndefined()
})
