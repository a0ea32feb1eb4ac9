import type { Risk } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { ownRisksOf } from './own-risks.ts'
import { reportOf } from './testing/observed-nodes.ts'

const N1 = 'https://n1:7070'
const EXPIRES = { check: 'certificates', message: 'The certificate expires.' } as const
const FULL = { check: 'disk', message: 'The disk is full.' } as const

/** Returns which of the command's own risks at `url` stay, if n1 answers there with `reported`. */
function keptAt(url: string, reported: Risk[], { offsetsMs = [0, 0], isEarlier = false } = {}) {
  const report = reportOf('n1', N1)
  report.peers = offsetsMs.map((clockOffsetMs, at) => {
    return { id: `n${at + 2}`, url: '', state: 'heard', lagMs: 0, clockOffsetMs }
  })
  const diagnosis = { node: 'n1', nowMs: 0, checks: [], risks: reported }
  const server = {
    url,
    diagnosis: isEarlier ? diagnosis : { ...diagnosis, observations: report },
    checks: [],
    risks: ['certificates', 'clocks', 'disk'].map((check) => ({ node: null, check, message: '' })),
  }
  const known = { servers: [server], observations: [report], running: ['n1'], listening: [] }
  return ownRisksOf(server, known).map(({ check }) => check)
}

test('omits a certificate that its node reports', () => {
  expect(keptAt(N1, [FULL, EXPIRES])).toEqual(['clocks', 'disk'])
})

test('keeps a certificate that may be that of a proxy, or that the node does not report', () => {
  expect(keptAt('https://balancer:7070', [EXPIRES])).toContain('certificates')
  expect(keptAt(N1, [EXPIRES], { isEarlier: true })).toContain('certificates')
  expect(keptAt(N1, [FULL])).toContain('certificates')
})

test('omits a clock only if the nodes report that very clock', () => {
  expect(keptAt(N1, [], { offsetsMs: [90_000, 90_000] })).toEqual(['certificates', 'disk'])
  expect(keptAt(N1, [], { offsetsMs: [0, 90_000] })).toContain('clocks')
})
