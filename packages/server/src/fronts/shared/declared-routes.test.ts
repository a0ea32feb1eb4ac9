import type { FastifyInstance } from 'fastify'
import { expect, test } from 'vitest'
import { NO_CONTENT, route, WithStatus } from './declared-routes.ts'

test('the compiler rejects a handler that disagrees with its declaration', () => {
  const urls = new Set<string>()
  const collect = ({ url }: { url: string }) => urls.add(url)
  const app = { prefix: '/registry/v1', route: collect } as unknown as FastifyInstance
  const free = { name: 'a', owner: null, waiting: 0 }
  route(app, 'GET /locks/{name}', ({ params }) => ({ ...free, name: params.name }))
  // @ts-expect-error -- The answer lacks a field.
  route(app, 'GET /locks/{name}', async () => ({ name: 'a', owner: null }))
  // @ts-expect-error -- The route has no answer 204.
  route(app, 'GET /locks/{name}', () => NO_CONTENT)
  // @ts-expect-error -- The route has no such parameter.
  route(app, 'GET /locks/{name}', ({ query }) => ({ ...free, name: String(query.wait) }))
  // @ts-expect-error -- The answer 202 has another body.
  route(app, 'POST /locks/{name}/acquire', () => new WithStatus(202, free))
  // @ts-expect-error -- The route is not declared.
  expect(() => route(app, 'GET /lock/{name}', () => free)).toThrow('not declared')
  expect([...urls]).toEqual(['/locks/:name', '/locks/:name/acquire'])
})
