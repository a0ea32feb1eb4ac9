import { RegistryError, type Instance, type ServiceView } from '@rollcall/protocol'
import { instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { AnswerTo } from '../http/routes.ts'
import { ServiceViews } from './service-views.ts'

type Answer = AnswerTo<'GET /services/{service}'>

const instances = (ids: string): Instance[] => ids.split('').map((id) => instanceOf({ id }))

function answer(ids: string, incomplete?: string): Answer {
  const body = {
    service: 'a',
    env: 'default',
    revision: 1,
    token: ids,
    protected: null,
    instances: instances(ids),
  }
  return { status: 200, body, bytes: new Uint8Array(), header: () => incomplete }
}
const unchanged = (incomplete?: string): Answer => ({
  ...answer('', incomplete),
  status: 304,
  body: undefined,
})

function setUp() {
  const views = new ServiceViews()
  return async (next: Answer | Error, now: Answer | Error = next) => {
    const give = async (what: Answer | Error) => {
      if (what instanceof Error) throw what
      return what
    }
    return idsOf(
      await views.read(
        'a',
        () => give(next),
        () => give(now),
      ),
    )
  }
}

const idsOf = (view: ServiceView | undefined) => view?.instances.map(({ id }) => id).join('')

test('an incomplete answer adds instances, but removes none', async () => {
  const read = setUp()
  expect(await read(answer('a', 'starting'))).toBe('a')
  expect(await read(answer('abc'))).toBe('abc')
  expect(await read(answer('bd', 'starting'))).toBe('bdac')
  expect(await read(answer('d', 'isolated'))).toBe('dbac')
  expect(await read(answer('d'))).toBe('d')
})

test('reads the service again when an unchanged answer is complete', async () => {
  const read = setUp()
  await read(answer('ab'))
  expect(await read(unchanged())).toBeUndefined()
  await read(answer('a', 'starting'))
  expect(await read(unchanged('starting'), answer('a'))).toBeUndefined()
  expect(await read(unchanged(), answer('a'))).toBe('a')
  expect(await read(unchanged(), answer('x'))).toBeUndefined()
})

test('keeps the last view when the node may not have received the service yet', async () => {
  const read = setUp()
  const unknown = (details: Record<string, string>) =>
    new RegistryError('service_not_found', 'unknown', { details })
  await expect(read(unknown({ incomplete: 'starting' }))).rejects.toThrow('unknown')
  await read(answer('ab'))
  expect(await read(unknown({ incomplete: 'starting' }))).toBe('ab')
  await expect(read(unknown({}))).rejects.toThrow('unknown')
})
