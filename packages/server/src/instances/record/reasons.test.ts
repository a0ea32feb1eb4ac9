import type { InstanceStatus } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { NO_REASONS, withStatus } from './reasons.ts'

/** Applies requests such as `eureka:down`, and returns the remaining reasons in the same form. */
function after(requests: string): string {
  const reasons = requests.split(' ').reduce((before, request) => {
    const [who, status] = request.split(':')
    return withStatus(before, {
      protocol: who === 'operator' ? undefined : who,
      status: status === 'off' ? null : ((status ?? 'out_of_service') as InstanceStatus),
    })
  }, NO_REASONS)
  return reasons.own
    .map(({ protocol = 'operator', status }) =>
      `${protocol}:${status}`.replace(':out_of_service', ''),
    )
    .join(' ')
}

test.each([
  ['operator consul consul:off', 'operator'],
  ['consul operator consul:off', 'operator'],
  ['nacos eureka eureka:up', 'nacos'],
  ['operator nacos:off', ''],
  ['operator nacos:up', 'nacos:up'],
  ['nacos nacos:up', 'nacos:up'],
  ['operator:up eureka:up', 'operator:up'],
  ['operator:up eureka:off', ''],
  ['operator:up eureka:down', 'eureka:down'],
  ['eureka:up operator', 'operator'],
  ['eureka eureka:down', 'eureka:down'],
  ['eureka nacos operator:off', ''],
  ['eureka operator:down', 'operator:down'],
])('the requests "%s" leave "%s"', (requests, left) => {
  expect(after(requests)).toBe(left)
})
