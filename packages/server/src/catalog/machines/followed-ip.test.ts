import { expect, test } from 'vitest'
import { followedIp, SETTLE_MS, type FollowedIp } from './followed-ip.ts'

const IPS: Readonly<Record<string, string>> = {
  A: '10.1.0.1',
  a: '10.9.0.2',
  B: '10.2.0.1',
  b: '10.2.7.9',
  c: '10.2.0.7',
  F: '10.2.0.100',
  S: '192.168.5.1',
  V: 'fd00::1',
  v: 'fd01::1',
}
const ipOf = (letters: string) => Array.from(letters, (letter) => IPS[letter]).join()

/**
 * Each word is a report, with a letter for each address. `-` lets the machine settle, and the agent
 * calls from the address before a `!`.
 */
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
  ['a floating address after a move and a lost card', 'BS B c - Fc', 'c'],
  ['a successor and a further card in the same /16', 'B Bb bc', 'c'],
  ['a move that leaves a further card in the old /16', 'B Bb bA!', 'A'],
  ['a move of a machine that has a floating address', 'B BF Fc!', 'c'],
  ['an agent that calls through a further card', 'B S!B S!c', 'c'],
  ['an agent that calls through IPv6 after a move', 'B V!b', 'b'],
  ['a lost IPv6 address and an agent that then calls through IPv4', 'VB FA!B', 'AB'],
  ['a lost IPv6 address that returns', 'VB A!B - VAB', 'VB'],
  ['a new IPv6 prefix and an agent that calls through IPv4', 'VB A!vB', 'vB'],
  ['a lost second address and a further card that calls', 'AB AS!', 'A'],
  ['successors of two addresses in one network', 'BF bc', 'cb'],
])('with %s, the reports %s give %s', (_, reports, expected) => {
  const [first = '', ...later] = reports.split(' ')
  let followed: FollowedIp = { ip: ipOf(first), atMs: 1e9 }
  let atMs = followed.atMs
  for (const word of later) {
    if (word === '-') atMs += SETTLE_MS
    else {
      const source = ipOf(/.(?=!)/.exec(word)?.[0] ?? '')
      followed = followedIp(followed, { ip: ipOf(word.replace('!', '')), atMs, source })
    }
  }

  expect(followed.ip).toBe(ipOf(expected))
})
