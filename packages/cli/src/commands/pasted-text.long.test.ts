import { expect, test } from 'vitest'
import { openRegistry } from '../testing/registry.ts'

test('commands warn about pasted text, and store it unchanged', async () => {
  await using r = await openRegistry()
  const cases: readonly (readonly [words: string, warning: string, input?: string])[] = [
    ['kv|put|nacos/public/G/ order.yaml|a: 1', 'mean "nacos/public/G/order.yaml"?'],
    ['kv|put|a.yaml|port：8080', 'In line 1 of "a.yaml", "："'],
    ['kv|copy|a.yaml|b.yaml ', 'mean "b.yaml"?'],
    ['kv|import', 'mean "c"?', '[{"key": "c ", "value": ""}]'],
    ['txn', 'mean "d"?', '{"then": [{"put": {"key": "d ", "value": ""}}]}'],
    ['resource|add|machine|--ns=pool|--id=m|hostname=order-4 ', 'mean "order-4"?'],
    ['resource|set|machine|m|ip=10。0。0。1', 'mean "10.0.0.1"?'],
    ['resource|import|alarm|--ns=pool', 'mean "5m"?', 'name,period\nbusy,5分钟\n'],
    ['resource|import|machine|--ns=pool', 'mean "order-5"?', 'hostname\norder-5\u3000\n'],
    ['register|db |a|--persistent|--address=tcp://127.0.0.1:1', 'mean "db"?'],
    ['ns|create|web|--match=^web ', 'mean "^web"?'],
  ]
  for (const [words, warning, input = ''] of cases) {
    const { code, err } = await r.run(words.split('|'), { input })
    expect([words, code, err.join()]).toEqual([words, 0, expect.stringContaining(warning)])
  }
  expect(String((await r.run(['kv', 'get', 'b.yaml '])).bytes)).toBe('port：8080')
  expect((await r.run(['resource', 'get', 'machine', 'm'])).text).toContain('"order-4 "')
})

test('a refused namespace name comes with its valid spelling', async () => {
  await using r = await openRegistry()
  await r.run(['ns', 'create', 'old'])
  for (const words of [['create'], ['move', 'old']]) {
    expect((await r.run(['ns', ...words, 'OA系统'])).err.join()).toContain('such as "oa系统"')
  }
})
