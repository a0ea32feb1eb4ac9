import { expect, test } from 'vitest'
import { protocolsIgnoring, weightWarning } from './weight-support.ts'

const callers = (unnamed: number) => ({
  env: 'default',
  service: 'web',
  services: [],
  total: unnamed,
  unnamed,
})

test.each([
  ['zero', ['nacos', 'bilibili', 'consul', 'eureka', 'article']],
  ['whole', ['nacos', 'dns', 'consul', 'eureka', 'article']],
  ['fraction', ['nacos', 'dns', 'bilibili', 'consul', 'eureka', 'article']],
] as const)('the protocols that may not follow the weighting "%s"', (weighting, protocols) => {
  expect(protocolsIgnoring(weighting)).toEqual(protocols)
})

test('a warning has a sentence for each protocol with consumers', () => {
  const warning = weightWarning('fraction', [
    { protocol: 'dns', named: callers(1), readAll: callers(0) },
    { protocol: 'bilibili', named: callers(2), readAll: callers(1) },
    { protocol: 'consul', named: callers(0), readAll: callers(0) },
  ])
  expect(warning).toBe(
    'DNS clients get weights only in SRV records, which affects 1 caller. ' +
      'bilibili clients get each weight rounded to a whole number of at least 1, which affects 2 callers, and may affect 1 caller. ' +
      'To stop the traffic from all clients, drain the instance.',
  )
})

test.each([0, 1])('a warning has advice for Dubbo only with Nacos consumers: %i', (count) => {
  const warning = weightWarning('zero', [
    { protocol: 'nacos', named: callers(count), readAll: callers(0) },
    { protocol: 'consul', named: callers(1), readAll: callers(0) },
  ])
  expect(warning?.includes('"providers:" services')).toBe(count > 0)
})

test('there is no warning without a consumer', () => {
  const idle = { protocol: 'consul', named: callers(0), readAll: callers(0) } as const
  expect(weightWarning('zero', [idle])).toBeUndefined()
})

test.each([
  ['zero', 'eureka', 'Eureka clients still call an instance with the weight 0,'],
  ['fraction', 'eureka', 'at least 1 and ignore weights unless their balancer is configured'],
  ['fraction', 'consul', 'Consul clients get each weight rounded'],
  ['zero', 'nacos', 'such as Dubbo still call an instance with the weight 0, which may affect 1'],
  ['fraction', 'nacos', "Spring without Nacos' balancer, ignore weights, which may affect 1"],
  ['fraction', 'article', '"article" clients get no weights,'],
] as const)('the weighting "%s" with %s', (weighting, protocol, text) => {
  const consumers = { protocol, named: callers(1), readAll: callers(0) }
  expect(weightWarning(weighting, [consumers])).toContain(text)
})
