import { expect, test } from 'vitest'
import { isPrivate, isUsualContainerIp } from './private-addresses.ts'

const [DOCKER, COMPOSE, HOST, OTHER] = ['172.17.0.2', '172.20.0.2', '10.0.0.1', '10.0.0.2']

test('the networks of Podman and of Compose are usual for containers, unlike that of libvirt', () => {
  const ips = [
    '10.88.0.2',
    '172.18.0.2',
    '172.18.7.2',
    '192.168.122.10',
    '172.32.0.2',
    '110.88.0.2',
  ]
  expect(ips.filter(isUsualContainerIp)).toEqual(['10.88.0.2', '172.18.0.2'])
})

test.for<[ip: string, agentSource: string, source: string, isPrivate: boolean]>([
  [HOST, OTHER, OTHER, false],
  [DOCKER, HOST, HOST, true],
  [DOCKER, HOST, '172.17.0.7', true],
  [DOCKER, 'localhost', 'localhost', true],
  [DOCKER, DOCKER, OTHER, true],
  [DOCKER, DOCKER, '172.17.0.1', true],
  [DOCKER, DOCKER, DOCKER, false],
  [DOCKER, DOCKER, '172.17.0.7', false],
  ['10.88.0.2', HOST, OTHER, true],
  [COMPOSE, HOST, OTHER, true],
  [COMPOSE, HOST, COMPOSE, true],
  [COMPOSE, HOST, HOST, false],
  [COMPOSE, HOST, '', false],
  [COMPOSE, COMPOSE, OTHER, false],
  [COMPOSE, 'localhost', OTHER, false],
  [COMPOSE, '172.20.9.1', OTHER, false],
  [COMPOSE, HOST, '172.20.9.1', false],
])('%s, whose agent calls from %s, registered from %s, is private: %s', (row) => {
  const [ip, agentSource, source, expected] = row
  const use = { addresses: [ip], agentSource, source }
  expect(isPrivate(ip, { ...use, isOutsideContainer: false })).toBe(expected)
  expect(isPrivate(ip, { ...use, isOutsideContainer: true })).toBe(false)
})
