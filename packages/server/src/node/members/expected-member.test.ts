import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { freePort } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { isExpectedMember, type ProbeResult } from './expected-member.ts'

/** In these tests, the address of a node is what its probe returns. */
const probe = async (address: string) => address as ProbeResult

function member(name: string, http?: string, isLearner = false) {
  return { ID: name, name, peerURLs: [], isLearner, ...(http !== undefined && { http }) }
}

test.each([
  ['joined joined', true],
  ['joined silent', true],
  ['joined failing', true],
  ['joined passing silent silent', true],
  // The majority is lost.
  ['silent silent', false],
  ['joined silent silent', false],
  ['joined silent silent silent', false],
  // All nodes have restarted, and none of them would take the traffic.
  ['failing failing', false],
  ['passing failing', false],
  ['', false],
])('a member whose other voters are "%s" is expected: %s', async (others, expected) => {
  const voters = others.match(/\w+/g)?.map((http, index) => member(`n${index}`, http)) ?? []
  const cluster = { members: [member('own'), ...voters] }
  expect(await isExpectedMember({ id: 'own', cluster, join: ['joined'] }, probe)).toBe(expected)
})

test('learners do not count, and a voter without an address counts as down', async () => {
  const expects = (...others: ReturnType<typeof member>[]) =>
    isExpectedMember(
      { id: 'own', cluster: { members: [member('own'), ...others] }, join: [] },
      probe,
    )
  expect(await expects(member('a', 'silent'), member('b', 'joined', true))).toBe(false)
  expect(await expects(member('a', 'joined'), member('b'), member('c'))).toBe(false)
})

test.each([
  ['failing failing failing', true],
  ['failing joined silent', true],
  ['failing failing silent', false],
  ['failing failing passing', false],
])('a new node whose --join is "%s" is expected: %s', async (list, expected) => {
  const node = { id: 'own', cluster: undefined, join: list.split(' ') }
  expect(await isExpectedMember(node, probe)).toBe(expected)
})

/** Returns the address of a server that gives this answer to the probe of a rollout. */
async function answering(status: number, body: object) {
  const server = createServer(({ url }, response) => {
    response.writeHead(url === '/readyz?rollout=1' ? status : 404, { connection: 'close' })
    response.end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

test('tells from their probes which nodes have joined, only pass, fail or are silent', async () => {
  const joined = await answering(200, {})
  const passing = await answering(200, { hasJoined: false })
  const failing = await answering(503, {})
  const silent = `127.0.0.1:${await freePort()}`
  const expects = (...join: string[]) => isExpectedMember({ id: 'own', cluster: undefined, join })
  expect(await expects(joined, passing, silent)).toBe(true)
  expect(await expects(joined, silent, silent)).toBe(false)
  expect(await expects(failing, failing)).toBe(true)
  expect(await expects(failing, passing)).toBe(false)
})
