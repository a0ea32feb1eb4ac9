import { escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { openRegistry } from '../testing/registry.ts'
import { run } from '../testing/run.ts'

test('commands take and show the names of other protocols', async () => {
  await using registry = await openRegistry({ fronts: ['bilibili'] })
  const register = (hostname: string) => {
    const fields = {
      env: '生产',
      zone: '上海',
      appid: '订单 v2',
      hostname,
      status: '1',
      addrs: 'h:1',
    }
    return registry.t.ask(`POST /discovery/register?${new URLSearchParams(fields).toString()}`)
  }
  const text = async (...words: string[]) => {
    const { out, err } = await registry.run([...words, '--env', '生产'])
    return [...out, ...err].join('\n')
  }
  await register('me@主机')
  await register('\u001B[2J')

  expect(await text('services', '--prefix', '订')).toMatch(/^订单 v2 +生产 +2 +2 +上海:2/m)
  expect(await text('instances', '订单 v2')).toMatch(/^me@主机 +生产 +上海 +up/m)
  expect(await text('instances', escapeName('订单 v2'))).toContain(escapeName('\u001B[2J'))
  expect(await text('instances', '订单 v2', '--json')).toContain(`"${escapeName('订单 v2')}"`)
  expect(await text('drain', '订单 v2', 'me@主机')).toMatch(
    /^订单 v2 me@主机 in 生产\/上海 is drained/,
  )
  expect(await text('explain', '订单 v2', 'me@主机')).toContain('me@主机')
  expect(await text('cancel', '订单 v2', 'me@主机')).toBe('Cancelled 订单 v2 me@主机.')
  expect(await text('instances', '库存')).toContain('"库存"')
})

test('register refuses port 99999 without a server', async () => {
  const { code, err } = await run(['register', 'web', '--address', 'http://h:99999'])
  expect([code, err]).toEqual([2, [expect.stringMatching(/^--address: .* has the port 99999/)]])
})
