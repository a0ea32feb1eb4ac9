import { expect, test } from 'vitest'
import { ResumePoint } from './watch.ts'

test('uses an event id only after the snapshots of all services', () => {
  const resume = new ResumePoint(['a', 'b'], undefined)
  resume.connected()

  resume.complete('a')
  resume.reached('1')
  expect(resume.lastEventId).toBeUndefined()

  resume.complete('b')
  resume.reached('2')
  expect(resume.lastEventId).toBe('2')
})

test('starts over if the connection breaks between two snapshots', () => {
  const resume = new ResumePoint(['a', 'b'], undefined)
  resume.connected()
  resume.complete('a')
  resume.reached('1')

  resume.connected()
  resume.complete('b')
  resume.reached('2')
  expect(resume.lastEventId).toBeUndefined()
})

test('discards the event id after a resync until all snapshots have arrived', () => {
  const resume = new ResumePoint(['a'], undefined)
  resume.complete('a')
  resume.reached('1')

  resume.restart()
  expect(resume.lastEventId).toBeUndefined()
  resume.reached('2')
  expect(resume.lastEventId).toBeUndefined()
  resume.complete('a')
  resume.reached('3')
  expect(resume.lastEventId).toBe('3')
})

test('uses the token of the caller until the first event id', () => {
  const resume = new ResumePoint(['a'], 'brought')
  resume.connected()
  expect(resume.after).toBe('brought')

  resume.reached('1')
  expect(resume.after).toBeUndefined()
  expect(resume.lastEventId).toBe('1')
})

test('ignores an event without an id', () => {
  const resume = new ResumePoint(['a'], 'brought')
  resume.reached(undefined)
  expect(resume.after).toBe('brought')
  expect(resume.lastEventId).toBeUndefined()
})
