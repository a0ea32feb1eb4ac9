import { expect, test } from 'vitest'
import { followedIp, SETTLE_MS } from './followed-ip.ts'

test.each([
  ['a new address', '10.0.0.1', '10.0.0.2', '10.0.0.2', true],
  ['a further card', '10.0.0.1', '192.168.5.1,10.0.0.1', '10.0.0.1', false],
  ['a further family', '10.0.0.1', '10.0.0.1,fd00::1', '10.0.0.1', false],
  ['a floating address that left', '10.0.0.1,10.0.0.9', '10.0.0.1,10.0.0.8', '10.0.0.1', false],
  ['a new IPv6 prefix', '10.0.0.1,fd00::1', '10.0.0.9,10.0.0.1,fd01::1', '10.0.0.1,fd01::1', true],
  ['only another family', '127.0.0.1', 'fd00::1', 'fd00::1', true],
])('with %s, %s and the report %s give %s', (...[, ip, reported, expected, isReplaced]) => {
  expect(followedIp({ ip }, reported, 7)).toEqual({
    ip: expected,
    ...(isReplaced && { replacedAtMs: 7 }),
  })
})

test('the successor of a lost address may come later', () => {
  const lost = followedIp({ ip: '10.0.0.1,192.168.5.1' }, '192.168.5.1', 1_000)
  const after = (ms: number) => followedIp(lost, '10.0.0.2,192.168.5.1', 1_000 + ms)

  expect(after(SETTLE_MS - 1)).toEqual({ ip: '10.0.0.2,192.168.5.1', replacedAtMs: 1_000 })
  expect(after(SETTLE_MS)).toEqual({ ip: '192.168.5.1' })
})
