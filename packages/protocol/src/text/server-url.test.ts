import { expect, test } from 'vitest'
import { serverUrl } from './server-url.ts'

test.each(['a.example:7070', '10.0.0.1:80', '[::1]:7070'])('%s gets a scheme', (text) => {
  expect([serverUrl(text, {}), serverUrl(text, { ca: 'ca.pem' })]).toEqual([
    `http://${text}`,
    `https://${text}`,
  ])
})

test.each(['http://a:1', 'a', 'a:99999', 'user:1@a:1', '::1:7070', ''])('"%s" stays', (text) => {
  expect(serverUrl(text, { ca: 'ca.pem' })).toBe(text)
})
