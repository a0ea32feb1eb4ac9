import { MACHINE_SERVICE } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { at, OUT, ref, setUp } from './testing/set-up.ts'

describe('a drained instance that registers again', () => {
  type Row = [before: object, now: object, has: string, expected: string, drained?: string]
  test.each<Row>([
    [at('10.0.0.1'), at('10.0.0.2'), 'agent', 'up'],
    [at('10.0.0.1'), at('10.0.0.2'), 'nothing', 'up'],
    [at('10.0.0.1'), at('10.0.0.1', 'pay-2'), 'agent', 'up'],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-9'), 'row', 'up'],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-9'), 'nothing', 'up'],
    [at('10.0.0.1'), at('10.9.9.9'), 'agent', 'up'],
    [at('10.0.0.1'), at('10.9.9.9'), 'nothing', 'up', '10.0.0.1'],
    [at('10.0.0.1'), at('10.9.9.9'), 'row', OUT],
    [at('10.0.0.1', 'c1'), at('10.9.9.9', 'c2'), 'row', OUT],
    [at('10.0.0.1', 'c1'), at('10.0.0.1', 'c2'), 'agent', OUT],
    [at('10.0.0.1', 'c1'), at('10.9.9.9', 'c1'), 'agent', OUT],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-1.example.org'), 'agent', OUT],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-1'), 'new address', OUT, '10.0.0.1'],
    [at('10.0.0.1'), at('10.9.9.9'), 'new address', OUT],
    [at('10.0.0.1'), {}, 'agent', OUT],
  ])('from %j to %j, while pay-1 has %s, is %s', async (...row) => {
    const [before, now, has, expected, name = 'pay-1'] = row
    await using s = await setUp()
    s.register('a', before)
    await s.drain({ name })
    s.plane.cancel(ref('a'))
    if (has === 'row') await s.catalog.catalog.machines.register('pay-1', { ip: '10.0.0.1' })
    if (has === 'new address') s.agent('pay-1', '10.9.9.9')
    else if (has !== 'agent') s.plane.cancel(ref('pay-1', MACHINE_SERVICE))

    expect(s.register('a', now)).toBe(expected)
  })

  test('keeps its own drain on the other machine', async () => {
    await using s = await setUp()
    s.register('a')
    await s.drain()
    s.plane.set(ref('a'), { statusOverride: OUT })

    expect(s.register('a', at('10.0.0.2'))).toBe(OUT)
    expect(s.plane.explain(ref('a')).sentence).not.toContain('machine')
  })

  test('stays drained if only its address has passed to another machine', async () => {
    await using s = await setUp()
    s.register('a')
    await s.drain()
    s.plane.cancel(ref('pay-1', MACHINE_SERVICE))
    s.agent('pay-2', '10.0.0.1')

    expect(s.register('a', { ...at('10.0.0.1'), version: '2' })).toBe(OUT)
  })
})
