import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { encodeMessage, MessageDecoder } from './wire/message-codec.ts'
import { FIRST_PEER_VERSION } from './wire/peer-version.ts'

const FILE = new URL('../../testing/first-release/peer-messages.ndjson', import.meta.url)
const messages = readFileSync(FILE, 'utf8').trimEnd().split('\n')

test('reads messages of the first release, and writes the same form for it', () => {
  const decoder = new MessageDecoder()
  const kinds = new Set<string>()
  for (const text of messages) {
    const message = decoder.decode(text)
    if (!message) throw new Error(`rejected ${text}`)
    kinds.add(message.kind)
    expect(JSON.parse(encodeMessage(message, FIRST_PEER_VERSION))).toEqual(JSON.parse(text))
  }
  expect(kinds.size).toBe(9)
})
