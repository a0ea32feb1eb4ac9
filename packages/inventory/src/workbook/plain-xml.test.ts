import { expect, test } from 'vitest'
import { withAddresses, withoutCdata } from './plain-xml.ts'

test.for([
  ['<t>a<![CDATA[R&D <c>]]>b<![CDATA[\n]]></t>', '<t>aR&amp;D &lt;c&gt;b\n</t>'],
  ['<t><![CDATA[<!-- a -->]]></t>', '<t>&lt;!-- a --&gt;</t>'],
  ['<!-- <![CDATA[ --><t>a</t><!-- <row> -->', '<t>a</t>'],
  ['<t><![CDATA[<a', '<t>&lt;a'],
])('%s is read as %s', ([xml = '', expected]) => {
  expect(withoutCdata(xml)).toBe(expected)
})

test.for([
  [
    '<row><c/><c t="s"></c></row><row/>',
    '<row r="1"><c r="A1"/><c r="B1" t="s"></c></row><row r="2"/>',
  ],
  [
    '<row r="7"><c r="Y7"/><c/><c/><row><c>',
    '<row r="7"><c r="Y7"/><c r="Z7"/><c r="AA7"/><row r="8"><c r="A8">',
  ],
  ['<x:row><x:c>', '<x:row r="1"><x:c r="A1">'],
  ['<cols><col/></cols><rowBreaks/>', '<cols><col/></cols><rowBreaks/>'],
])('%s gets the addresses %s', ([xml = '', expected]) => {
  expect(withAddresses(xml)).toBe(expected)
})
