import fc from 'fast-check'
import { expect, test } from 'vitest'
import { JsonBytes } from './json-bytes.ts'

/** Plain strings, strings with escapes, invalid Unicode, and long strings. */
const text = fc.oneof(
  fc.string({ unit: 'grapheme-ascii' }),
  fc.string({ unit: 'binary' }),
  fc.constantFrom('"', '\\', '\u007f', '\u0080', '\ud800', '\udc00\ud800', 'é😀', '\0', '\n'),
  fc.nat(200_000).map((length) => '\u0001a'.repeat(length)),
)

test('encodes strings like JSON.stringify, in successive answers', () => {
  const json = new JsonBytes()
  json.text('never taken')
  fc.assert(
    fc.property(fc.array(fc.array(text, { maxLength: 5 }), { maxLength: 4 }), (answers) => {
      const taken = answers.map((texts) => {
        json.begin()
        json.raw('[')
        for (const [at, one] of texts.entries()) {
          if (at > 0) json.raw(',')
          json.text(one)
        }
        json.raw(']')
        return json.take()
      })
      // Later answers must not change an earlier one.
      expect(taken.map(String)).toEqual(answers.map((texts) => JSON.stringify(texts)))
    }),
  )
})
