import { expect, test } from 'vitest'
import type { Problem, Prober } from '@rollcall/checks'
import type { OwnPort } from '@rollcall/client/self-registration'
import { HealthCheck } from './health-check.ts'

const OWN = { reason: 'EMFILE', isClosed: false, isOwnFault: true }
const { signal } = new AbortController()

function proberOf(...problems: Problem[]) {
  return { probe: () => Promise.resolve(problems.shift()) } as unknown as Prober
}

test('a fault of the checker does not hide the failure of another check', async () => {
  const failure = { reason: '500', isClosed: false }
  const checks = [{ target: 'tcp' }, { target: 'http:/' }]
  const prober = proberOf(OWN, failure)
  const check = new HealthCheck({ checks, port: undefined, given: 'tcp://127.0.0.1:1', prober })
  expect(await check.run(signal)).toBe(failure)
})

test('a port that cannot be looked for does not count as closed', async () => {
  const find = () => Promise.resolve(undefined)
  const port = { number: 1, onCard: 'http://127.0.0.1:1', find } as unknown as OwnPort
  const check = new HealthCheck({ checks: [], port, given: undefined, prober: proberOf(OWN) })
  expect(await check.run(signal)).toBe(OWN)
})
