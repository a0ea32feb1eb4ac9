import { expect, test } from 'vitest'
import { decodePem } from './text-file.ts'
import { decodeYaml } from './yaml-document.ts'

const latin1 = (text: string) => Uint8Array.from(text, (character) => character.charCodeAt(0))

test('accepts another encoding in the comments of YAML', () => {
  const text = decodeYaml(latin1('# Köln\r\na: b # Müller\r\nc: "d" #ä'), 'It')
  expect(text.replaceAll('\uFFFD', '?')).toBe('# K?ln\na: b # M?ller\nc: "d" #?')
})

test.each([
  ['# ö\r\na: Köln', 2],
  ['# ö\na: 1\nb: "x # ö"', 3],
  ['a: x#ö', 1],
  ['a: |\n  x\n  # ö\n', 3],
])('rejects it in the values of %j', (text, line) => {
  expect(() => decodeYaml(latin1(text), 'It')).toThrow(`It is not valid UTF-8 in line ${line}.`)
})

test('accepts it around the blocks of PEM, but not in them', () => {
  const block = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'
  expect(decodePem(latin1(`subject=Köln\n${block}ö`), 'It')).toContain(block)
  expect(() => decodePem(latin1(`ö\n${block.replace('AA', 'ö')}`), 'It')).toThrow('in line 3.')
})
