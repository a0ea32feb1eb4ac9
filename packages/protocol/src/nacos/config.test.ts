import { expect, test } from 'vitest'
import { nacosNameWarning } from './config.ts'

const rightName = (key: string, source?: string) =>
  /Use "(.*)"\.$/.exec(nacosNameWarning(key, { env: 'default', source }) ?? '')?.[1]

test.each([
  ['nacos/default/G/x', undefined, 'nacos/public/G/x'],
  ['nacos/default/G/a/b', undefined, 'nacos/public/G/a/b'],
  ['nacos//G/x', undefined, 'nacos/public/G/x'],
  ['nacos/prod/pay.yaml', undefined, 'nacos/prod/DEFAULT_GROUP/pay.yaml'],
  ['nacos/pay.yaml', undefined, 'nacos/public/DEFAULT_GROUP/pay.yaml'],
  ['nacos/stage/x', 'nacos/prod/G/x', 'nacos/stage/G/x'],
  ['nacos/stage/x', 'nacos/prod/x', 'nacos/stage/DEFAULT_GROUP/x'],
  ['nacos/stage/x', 'config/prod/G/x', 'nacos/stage/DEFAULT_GROUP/x'],
])('%s, copied from %s, should be %s', (key, source, expected) => {
  expect(rightName(key, source)).toBe(expected)
})

test.each(['nacos/prod/G/x', 'nacos/public/G/a/b', 'nacos/prod/', 'config/x', 'nacosx'])(
  '%s needs no warning',
  (key) => {
    expect(nacosNameWarning(key, { env: 'default' })).toBeUndefined()
  },
)

test('the warning gives the reason', () => {
  expect(nacosNameWarning('nacos/dev/G/x', { env: 'dev' })).toBe(
    'Nacos clients cannot read "nacos/dev/G/x", because the env of the node is the namespace "public" for them. Use "nacos/public/G/x".',
  )
  for (const env of ['public', 'dev'])
    expect(nacosNameWarning('nacos/public/x', { env })).toContain('nacos/NAMESPACE/GROUP/DATA_ID')
})
