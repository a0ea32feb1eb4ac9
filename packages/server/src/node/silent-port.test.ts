import type { Problem } from '@rollcall/checks'
import { expect, test } from 'vitest'
import { CallRule } from '../security/index.ts'
import { silentPortTest } from './silent-port.ts'

const RULE = new CallRule({
  networks: [],
  trustedProxies: [],
  listensOnlyOnLoopback: false,
  machine: 'here',
  ownAddresses: [],
  registry: [],
})
const OWN = { host: '10.1.0.1', port: 80, from: '10.1.0.1' }
const FAILED: Problem = { reason: 'no route', isClosed: false }

test.for([
  ['does not answer', OWN, FAILED, true],
  ['accepts a connection', OWN, undefined, false],
  ['cannot be tried for lack of sockets', OWN, { ...FAILED, isOwnFault: true }, false],
  ['is unknown', { ...OWN, port: 0 }, FAILED, false],
  ['must not be called', { ...OWN, from: '10.1.0.2' }, FAILED, false],
] as const)('whether a port is silent that %s', async ([, port, problem, isSilent]) => {
  const prober = { probe: () => Promise.resolve(problem) }
  expect(await silentPortTest(prober, () => RULE)(port)).toBe(isSilent)
})
