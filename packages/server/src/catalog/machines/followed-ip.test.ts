import { expect, test } from 'vitest'
import { followedIp, SETTLE_MS, type FollowedIp } from './followed-ip.ts'

const IPS: Readonly<Record<string, string>> = {
  A: '10.1.0.1',
  a: '10.9.0.2',
  B: '10.2.0.1',
  b: '10.2.7.9',
  S: '192.168.5.1',
  V: 'fd00::1',
  v: 'fd01::1',
}
const ipOf = (letters: string) => Array.from(letters, (letter) => IPS[letter]).join()

/** Each word is a report, with a letter for each address. `-` lets the machine settle. */
test.each([
  ['a new address', 'A a', 'a'],
  ['a further card', 'A SA', 'A'],
  ['a further family', 'A AV', 'A'],
  ['a second address that leaves', 'AB SA', 'A'],
  ['a second address that returns', 'AB A - A - SAB', 'AB'],
  ['the successor of a second address', 'AB A - SbA', 'Ab'],
  ['a new IPv6 prefix', 'AV SAv', 'Av'],
  ['a late successor of the first address', 'AS S - aS', 'aS'],
  ['a further card that starts first', 'A S SA', 'A'],
  ['a first address that returns late', 'A SA S - SA', 'A'],
  ['a second address that returns after a floating one', 'AB ABb Ab - AbB', 'AB'],
  ['a further card and a successor of the first address', 'B SB Sb', 'b'],
  ['a successor of the first of two addresses', 'BA SAb', 'bA'],
  ['a further card soon after a move', 'A a Sa', 'Sa'],
  ['a further card long after a move', 'A a - Sa', 'a'],
])('with %s, the reports %s give %s', (_, reports, expected) => {
  const [first = '', ...later] = reports.split(' ')
  let followed: FollowedIp = { ip: ipOf(first), atMs: 1e9 }
  let atMs = followed.atMs
  for (const word of later) {
    if (word === '-') atMs += SETTLE_MS
    else followed = followedIp(followed, { ip: ipOf(word), atMs })
  }

  expect(followed.ip).toBe(ipOf(expected))
})
