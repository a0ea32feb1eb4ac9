import { Buffer } from 'node:buffer'
import { expect, test } from 'vitest'
import { RESULT, TARGET } from './messages.ts'
import { METHODS } from './methods.ts'

const key = Buffer.from('k')

test('sends a choice that is 0, which etcd tells from an absent one', () => {
  const compare = { result: RESULT.greater, target: TARGET.mod, key, mod_revision: 0 }

  const bytes = METHODS.txn.serialize({ compare: [compare], success: [] })

  expect(bytes.toString('hex')).toBe('0a09080110021a016b3000')
})

test('gives the absent fields of a response their defaults, except for the other choices', () => {
  const deleted = Buffer.from('1a041a021007', 'hex')

  expect(METHODS.txn.deserialize(deleted)).toStrictEqual({
    header: null,
    succeeded: false,
    responses: [{ response_delete_range: { deleted: '7' } }],
  })
})
