import { expect, test } from 'vitest'
import type { Endpoint } from './endpoint.ts'
import { hidingRefused, refusalToRead } from './refused-services.ts'

const entryOf = (service: string) => ({
  service,
  id: 'a',
  place: '',
  status: 'up',
  metadata: {},
  fields: {},
})
const ALL = ['listed', 'ended', 'refused', 'unexpected']

function read(refused: readonly string[], more: object = {}) {
  const asked: string[] = []
  const reading = { entries: [entryOf('listed')], writable: [], ended: [], hides: () => false }
  const refusalOf = (service: string) => {
    asked.push(service)
    return Promise.resolve(refused.includes(service) ? `No right for ${service}.` : undefined)
  }
  const expected = new Set(['listed', 'ended', 'refused'])
  return hidingRefused({ ...reading, ...more }, expected, refusalOf).then(({ hides, doubt }) => ({
    asked,
    hidden: ALL.filter(hides),
    doubt,
  }))
}

test('asks only about missing services, and hides those that are refused or were not asked about', async () => {
  expect(await read(['refused'])).toEqual({
    asked: ['ended', 'refused'],
    hidden: ['refused', 'unexpected'],
    doubt: 'No right for refused.',
  })
})

test('keeps what the reading itself hides, and why', async () => {
  const reading = await read([], { hides: () => true, doubt: 'It is starting.' })
  expect(reading).toMatchObject({ hidden: ALL, doubt: 'It is starting.' })
})

test.each([
  [403, undefined, 'GET /registry/v1/services/a%2Fb'],
  [403, 'dev', 'GET /registry/v1/services/a%2Fb?env=dev'],
  [404, undefined, undefined],
])('the status %d in the env %s is the refusal %s', async (status, env, refusal) => {
  const native = {
    send: (method: string, path: string) => Promise.resolve({ status, text: `${method} ${path}` }),
    unavailable: ({ text }: { text: string }) => new Error(text),
  } as unknown as Endpoint
  expect(await refusalToRead(native, { service: 'a/b', env })).toBe(refusal)
})
