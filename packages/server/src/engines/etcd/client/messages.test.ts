import { Buffer } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { RESULT, TARGET } from './messages.ts'
import { METHODS } from './methods.ts'
import { renderEtcdMessages } from './render-messages.ts'

const key = Buffer.from('k')

test('sends a oneof field that is 0, which etcd distinguishes from an absent field', () => {
  const compare = { result: RESULT.greater, target: TARGET.mod, key, mod_revision: 0 }

  const bytes = METHODS.txn.serialize({ compare: [compare], success: [] })

  expect(bytes.toString('hex')).toBe('0a09080110021a016b3000')
})

test('gives the absent fields of a response their defaults, except for oneof fields', () => {
  const deleted = Buffer.from('1a041a021007', 'hex')

  expect(METHODS.txn.deserialize(deleted)).toStrictEqual({
    header: null,
    succeeded: false,
    responses: [{ response_delete_range: { deleted: '7' } }],
  })
})

test('messages.ts is generated from the current etcd.proto; "npm run docs" writes it', () => {
  expect(readFileSync(new URL('messages.ts', import.meta.url), 'utf8')).toBe(renderEtcdMessages())
})
