import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { PEER_VERSION } from '../../instances/index.ts'
import { Handshake, type HandshakeStep } from './handshake.ts'
import type { Role } from './proof.ts'

const A = { node: 'a', zone: 'z1', inc: 1, address: 'a:7070', version: 3 }
const B = { node: 'b', zone: 'z2', inc: 2, address: 'b:7070', version: 3 }
const OPEN = { secret: undefined, isSecretRequired: false }

interface SetUp {
  readonly ours?: string | undefined
  readonly theirs?: string | undefined
  readonly ourOld?: string | undefined
  readonly theirOld?: string | undefined
  /** The ends that require a secret. */
  readonly requiredBy?: readonly Role[]
  /** Changes a message in transit, by its number. */
  readonly tamper?: (frame: string, number: number) => string
}

/** Runs a handshake, and returns the result of each end. */
function talk(setUp: SetUp) {
  const {
    ours,
    theirs,
    ourOld,
    theirOld,
    requiredBy = [],
    tamper = (frame: string) => frame,
  } = setUp
  const dialler = new Handshake('dialler', A, {
    secret: ours,
    oldSecret: ourOld,
    isSecretRequired: requiredBy.includes('dialler'),
  })
  const accepter = new Handshake('accepter', B, {
    secret: theirs,
    oldSecret: theirOld,
    isSecretRequired: requiredBy.includes('accepter'),
  })
  const ends: Record<string, HandshakeStep> = {}
  const frames: string[] = []
  let frame: string | undefined = dialler.greeting()
  for (let number = 0; frame !== undefined; number += 1) {
    frames.push(frame)
    const isDiallers = number % 2 === 1
    const step: HandshakeStep = (isDiallers ? dialler : accepter).take(tamper(frame, number))
    if (step.kind !== 'send') ends[isDiallers ? 'dialler' : 'accepter'] = step
    frame = step.kind === 'refuse' ? undefined : step.text
  }
  return { ...ends, frames }
}

const refused = (reason: string) => ({ kind: 'refuse', reason })

test.each([undefined, 'correct-horse'])(
  'both ends get the identity of the other with the secret %s',
  (secret) => {
    const { frames, ...ends } = talk({ ours: secret, theirs: secret })
    expect(ends).toMatchObject({
      dialler: { kind: 'open', peer: B },
      accepter: { kind: 'open', peer: A },
    })
    expect(frames).toHaveLength(4)
    expect(frames.join('')).not.toContain('correct-horse')
  },
)

test('refuses a dialler with another secret without sending a proof', () => {
  const { frames, ...ends } = talk({ ours: 'one', theirs: 'other' })
  expect(ends).toEqual({ accepter: refused('wrong_secret') })
  expect(frames).toHaveLength(3)
})

test('two nodes with old secrets connect exactly if they share a secret', () => {
  const nodes = ['a', 'b', 'ab', 'ba', 'cb', 'bc', 'cd'].map((letters) => letters.split(''))
  for (const [ours, ourOld] of nodes) {
    for (const [theirs, theirOld] of nodes) {
      const isShared = [ours, ourOld].some((one) => one && [theirs, theirOld].includes(one))
      const { frames, ...ends } = talk({ ours, ourOld, theirs, theirOld })
      expect(ends, `${ours}/${ourOld} dials ${theirs}/${theirOld}`).toMatchObject(
        isShared
          ? { dialler: { kind: 'open' }, accepter: { kind: 'open' } }
          : { accepter: refused('wrong_secret') },
      )
      expect(frames).toHaveLength(isShared ? 4 : 3)
    }
  }
})

test('a dialler with an old secret asks for an upgrade only if the other release ignores that secret', () => {
  const explain = (oldSecret: string | undefined, edit: (greeting: string) => string) => {
    const dialler = new Handshake('dialler', A, { ...OPEN, secret: 'new', oldSecret })
    dialler.take(edit(new Handshake('accepter', B, { ...OPEN, secret: 'other' }).greeting()))
    return dialler.explain('wrong_secret')
  }
  const ofOlderRelease = (greeting: string) => greeting.replace(',"readsOldProof":true', '')
  expect(explain('old', ofOlderRelease)).toContain('upgrade all nodes')
  expect(explain('old', (greeting) => greeting)).toContain('different values')
  expect(explain(undefined, ofOlderRelease)).toContain('different values')
})

test('refuses a secret on one side only', () => {
  expect(talk({ ours: 'one' })).toMatchObject({ accepter: refused('secret_missing') })
  expect(talk({ theirs: 'one' })).toMatchObject({ accepter: refused('secret_missing') })
})

test('a node that requires a secret and has none neither admits nor joins another without one', () => {
  const accepted = talk({ requiredBy: ['accepter'] })
  expect(accepted).toMatchObject({ accepter: refused('secret_missing') })
  expect(accepted).not.toHaveProperty('dialler')
  const dialled = talk({ requiredBy: ['dialler'] })
  expect(dialled).toMatchObject({ dialler: refused('secret_missing') })
  expect(dialled.frames.join('')).not.toContain('"proof"')
  expect(talk({ theirs: 'one', requiredBy: ['dialler'] })).toMatchObject({
    accepter: refused('secret_missing'),
  })
  expect(talk({ ours: 'one', theirs: 'one', requiredBy: ['dialler', 'accepter'] })).toMatchObject({
    dialler: { kind: 'open' },
    accepter: { kind: 'open' },
  })
})

test('refuses an accepter that does not know the secret', () => {
  // It accepts every proof.
  for (const proof of ['', 'AAAA', 'A'.repeat(43)]) {
    const tamper = (frame: string, number: number) =>
      number === 3 ? JSON.stringify({ proof }) : frame
    expect(talk({ ours: 'one', theirs: 'one', tamper })).toMatchObject({
      dialler: refused('wrong_secret'),
    })
  }
  const noProof = (frame: string, number: number) =>
    number === 1 ? frame.replace('"proves":true', '"proves":false') : frame
  expect(talk({ ours: 'one', theirs: 'one', tamper: noProof })).toMatchObject({
    dialler: refused('secret_missing'),
  })
})

test('a proof is invalid for another handshake and in the other direction', () => {
  const before = talk({ ours: 'one', theirs: 'one' }).frames
  for (const number of [2, 3]) {
    const replay = (frame: string, at: number) => (at === number ? (before[number] ?? '') : frame)
    const side = number === 2 ? 'accepter' : 'dialler'
    const ends: Partial<Record<string, unknown>> = talk({
      ours: 'one',
      theirs: 'one',
      tamper: replay,
    })
    expect(ends[side]).toEqual(refused('wrong_secret'))
  }
  let diallers = ''
  const reflect = (frame: string, at: number) => {
    if (at === 2) diallers = frame
    return at === 3 ? diallers : frame
  }
  expect(talk({ ours: 'one', theirs: 'one', tamper: reflect })).toMatchObject({
    dialler: refused('wrong_secret'),
  })
})

test.each(['"node":"a"', '"zone":"z1"', '"inc":1', '"address":"a:7070"'])(
  'detects a change of %s in transit',
  (what) => {
    const changed = what.replace(/1|a(?=[":])/g, (found) => (found === '1' ? '9' : 'x'))
    expect(changed).not.toBe(what)
    const tamper = (frame: string, number: number) =>
      number === 0 ? frame.replace(what, changed) : frame
    expect(talk({ ours: 'one', theirs: 'one', tamper })).toMatchObject({
      accepter: refused('wrong_secret'),
    })
  },
)

test.each([
  ['"version":3,', '', 2],
  ['"version":3', '"version":99', PEER_VERSION],
  ['"version":3', '"version":"3"', 2],
  ['"version":3', '"version":1', 2],
])('a greeting with %j replaced by %j leads to version %d on both ends', (from, to, version) => {
  const tamper = (frame: string) => frame.replace(from, to)
  const open = { kind: 'open', peer: { version } }
  expect(talk({ tamper })).toMatchObject({ dialler: open, accepter: open })
})

test('a greeting has all fields of the first release, under its protocol', () => {
  const greeting = JSON.parse(new Handshake('dialler', A, OPEN).greeting()) as object
  const nonce = expect.stringMatching(/^[\w-]{20,}$/) as string
  expect(greeting).toMatchObject({ protocol: 'rollcall-peer/2', ...A, nonce, proves: false })
})

test('refuses another protocol', () => {
  for (const protocol of ['rollcall-peer/1', 'rollcall-peer/20']) {
    const tamper = (frame: string, number: number) =>
      number === 0 ? JSON.stringify({ protocol, hello: true }) : frame
    expect(talk({ tamper })).toMatchObject({ accepter: refused('other_version') })
    const answer = (frame: string, number: number) =>
      number === 1 ? JSON.stringify({ protocol }) : frame
    expect(talk({ tamper: answer })).toMatchObject({ dialler: refused('other_version') })
  }
})

test.each([
  ['', 0],
  ['hello', 0],
  ['null', 0],
  ['12', 0],
  ['[]', 0],
  ['{}', 0],
  ['{"protocol":"http/1"}', 0],
  ['{"protocol":"rollcall-peer/2"}', 0],
  ['{}', 2],
  ['{"proof":1}', 2],
  ['{"proof":"","oldProof":1}', 2],
  ['nothing', 2],
])('refuses %j as message %d', (text, at) => {
  const tamper = (frame: string, number: number) => (number === at ? text : frame)
  expect(talk({ ours: 'one', theirs: 'one', tamper })).toMatchObject({
    accepter: refused('garbage'),
  })
})

test('a greeting with a random change is either valid or refused', () => {
  const field = fc.constantFrom('node', 'zone', 'inc', 'address', 'nonce', 'proves')
  fc.assert(
    fc.property(field, fc.jsonValue(), (name, value) => {
      const greeting = new Handshake('dialler', A, OPEN).greeting()
      const parts = JSON.parse(greeting) as Record<string, unknown>
      parts[name] = value
      const text = JSON.stringify(parts)
      const accepter = new Handshake('accepter', B, OPEN)
      const step = accepter.take(text)
      if (step.kind === 'refuse') return
      const end = accepter.take(JSON.stringify({ proof: '' }))
      // As received, since JSON has no -0.
      const { node, zone, inc, address } = JSON.parse(text) as Record<string, unknown>
      expect(end).toMatchObject({ kind: 'open', peer: { node, zone, inc, address } })
      expect(node).toMatch(/^[A-Za-z0-9._:/-]+$/)
      expect(Number.isSafeInteger(inc)).toBe(true)
    }),
  )
})
