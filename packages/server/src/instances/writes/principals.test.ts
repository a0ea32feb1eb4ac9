import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { encodeMessage, MessageDecoder } from '../replication/wire/message-codec.ts'
import { PRINCIPALS_PEER_VERSION } from '../replication/wire/peer-version.ts'
import { encodeChange, InstanceDecoder } from '../warm-start/codec.ts'

/** An instance that dora has drained and carl has cancelled. */
function stored(names: { readonly drain?: string; readonly cancel?: string }) {
  const t = setUpPlane()
  t.register()
  const key = t.plane.resolve(t.ref())
  t.plane.set(key, { statusOverride: 'out_of_service' }, { principal: names.drain })
  t.plane.cancel(key, undefined, { principal: names.cancel })
  return { key, record: t.record() ?? expect.unreachable() }
}

const NAMED = stored({ drain: 'dora', cancel: 'carl' })

test('a node of 0.2.0 gets a message without principals', () => {
  const write = { kind: 'zone-write', ...NAMED, principal: 'carl' } as const
  expect(new MessageDecoder().decode(encodeMessage(write))).toEqual(write)
  const older = encodeMessage(write, PRINCIPALS_PEER_VERSION - 1)
  expect(older).toBe(encodeMessage({ kind: 'zone-write', ...stored({}) }))
})

test('a line on disk differs only in further origins, which 0.2.0 accepts', () => {
  const named = JSON.parse(encodeChange(NAMED)) as unknown[][]
  const plain = JSON.parse(encodeChange(stored({}))) as unknown[][]
  expect(named.with(7, named[7]?.slice(0, -4) ?? [])).toEqual(plain)
})

test('explain names the principals after a restart', () => {
  const loaded = new InstanceDecoder().decodeChange(encodeChange(NAMED)) ?? expect.unreachable()
  const t = setUpPlane()
  t.plane.load([loaded])
  expect(t.plane.explain(t.ref()).sentence).toContain('(by principal "carl")')
  t.register()
  expect(t.plane.explain(t.ref()).sentence).toContain('principal "dora" has overridden')
})
