import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { renderEtcdMessages } from './render-messages.ts'

test('messages.ts is generated from the current etcd.proto; "npm run docs" writes it', () => {
  expect(readFileSync(new URL('messages.ts', import.meta.url), 'utf8')).toBe(renderEtcdMessages())
})
