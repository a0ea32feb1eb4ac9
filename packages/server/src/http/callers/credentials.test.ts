import { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { credentialsOf } from './credentials.ts'

const basic = (pair: string) => ({ authorization: `Basic ${btoa(pair)}` })
const consul = { 'x-consul-token': 'header' }

test.each([
  ['/eureka/apps', basic('anybody:a:b'), 'Bearer a:b'],
  ['/eureka/apps', basic(':secret'), 'Bearer secret'],
  ['/eureka/apps', { authorization: 'Bearer secret' }, 'Bearer secret'],
  ['/eureka/apps?token=query', consul, undefined],
  ['/v1/kv/a', consul, 'Bearer header'],
  ['/v1/kv/a', { ...consul, ...basic('proxy:other') }, 'Bearer header'],
  ['/v1/kv/a?token=', consul, 'Bearer header'],
  ['/v1/kv/a?raw&token=a+b%2Fc', consul, 'Bearer a+b/c'],
  ['/v1/kv/a?token=', { 'x-consul-token': '' }, undefined],
  ['/v1/kv/a', basic('a:secret'), basic('a:secret').authorization],
  ['/registry/v1/kv/a?token=query', consul, undefined],
  ['/registry/v1/kv/a', basic('a:secret'), basic('a:secret').authorization],
])('reads the token of %s with %j as %s', (url, headers, expected) => {
  const [path = ''] = url.split('?')
  const credentials = credentialsOf({ method: 'GET', url, headers }, path, new Socket())
  expect(credentials.authorizationHeader).toBe(expected)
})
