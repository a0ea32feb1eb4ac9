import { expect, test } from 'vitest'
import { leftRuleNotes, type PrefixRules, type Transfer } from './left-rules.ts'

const FOLDER: Transfer = { kind: 'copy', from: 'a/', to: 'b/', isPrefix: true }
const KEY = { from: 'a/k', to: 'b/k', isPrefix: false }

/** Returns the advised commands without `rollcall kv`. */
function adviceOf(rules: Partial<PrefixRules>, transfer: Partial<Transfer> = {}): string[] {
  const all = { syntax: { prefixes: [] }, retention: [], defaults: [], ...rules }
  return leftRuleNotes({ ...FOLDER, ...transfer }, all).flatMap((note) =>
    note.replace(/.*run: rollcall kv /, '').split(' && rollcall kv '),
  )
}

const rulesOf = (versions: Readonly<Record<string, number>>) =>
  Object.entries(versions).map(([prefix, count]) => ({ prefix, versions: count }))

test.for<[string[], Partial<Transfer>, string[]]>([
  [['a/'], {}, ['b/']],
  [['a'], {}, ['b/']],
  [['a/x/y/', 'a/x/', 'a/z', 'c/'], {}, ['b/x/', 'b/z']],
  [['a/', 'a/x/', 'b/x/'], {}, ['b/']],
  [['a/', 'b'], {}, []],
  [[''], {}, []],
  [['c/'], {}, []],
  [['a/'], { to: '' }, ["''"]],
  [['a/'], { to: 'my keys/' }, ["'my keys/'"]],
  [['a/'], { to: 'a/old/' }, []],
  [['a/old/x/', 'a/y/'], { to: 'a/old/' }, ['a/old/y/']],
  [['a/in/x/'], { from: 'a/in/', to: 'a/' }, ['a/x/']],
  [['a/'], KEY, ['b/k']],
  [['a/k2'], KEY, []],
])('the syntax rules %j and the transfer %j need rules for %j', ([syntax, transfer, prefixes]) => {
  expect(adviceOf({ syntax: { prefixes: syntax } }, transfer)).toEqual(
    prefixes.map((prefix) => `syntax set ${prefix}`),
  )
})

test.for<[string[], string[], string[]]>([
  [['a/'], ['a/x/'], ['b/ --strict']],
  [['a/'], ['b/'], ['b/ --strict']],
  [['a/x/'], ['a/'], ['b/', 'b/x/ --strict']],
  [['b/'], ['a/'], []],
  [[''], [], []],
])('the strict rules %j and the other rules %j need %j', ([strictPrefixes, others, advice]) => {
  const syntax = { prefixes: [...strictPrefixes, ...others], strictPrefixes }
  expect(adviceOf({ syntax })).toEqual(advice.map((one) => `syntax set ${one}`))
})

test.for<[Record<string, number>, string[]]>([
  [{ 'a/': 10 }, ['b/ --versions 10']],
  [{ '': 10 }, []],
  [{ 'a/': 0 }, []],
  [{ 'a/': 10, 'b/': 20 }, []],
  [{ 'a/': 10, 'b/': 5, 'a/x/': 10 }, ['b/ --versions 10']],
  [{ '': 10, 'b/': 0 }, ['b/ --versions 10']],
  [{ 'a/tmp/': 0, 'a/': 10 }, ['b/ --versions 10', 'b/tmp/ --versions 0']],
])('the retention rules %j need %j', ([versions, advice]) => {
  expect(adviceOf({ retention: rulesOf(versions) })).toEqual(
    advice.map((one) => `retention set ${one}`),
  )
})

test('a default history counts unless a rule covers the name', () => {
  const defaults = rulesOf({ 'a/x/': 7 })
  expect(adviceOf({ defaults })).toEqual(['retention set b/x/ --versions 7'])
  expect(adviceOf({ defaults, retention: rulesOf({ a: 0 }) })).toEqual([])
})

test('a move says where the earlier versions stay, if there is a history', () => {
  const [kind, retention] = ['move', rulesOf({ '': 3, 'a/tmp/': 0 })] as const
  expect(adviceOf({ retention }, { kind })).toEqual(['history a/KEY'])
  expect(adviceOf({ retention }, { kind, ...KEY })).toEqual(['history a/k'])
  expect(adviceOf({ retention }, { kind, from: 'a/tmp/' })).toEqual([])
})
