import { describe, expect, test } from 'vitest'
import { obstacleOf } from './obstacle.ts'

describe.each([{ problem: undefined }, undefined])('with the member %j', (own) => {
  const voters = ['a', 'b', 'c']
  const facts = { own, tunnelProblem: undefined, hasCluster: true, voters, isLasting: true }

  test('advises a recovery when most voters are gone', () => {
    expect(obstacleOf({ ...facts, running: ['a', 'x'] })).toContain('members recover')
    expect(obstacleOf({ ...facts, voters: ['a', 'b'], running: ['a'] })).toContain('recover')
  })

  test.each([
    { running: ['a', 'b'] },
    { running: ['a'], voters: ['a'] },
    { running: ['a'], isLasting: false },
  ])('advises none for %j', (more) => {
    expect(obstacleOf({ ...facts, ...more })).not.toContain('recover')
  })
})
