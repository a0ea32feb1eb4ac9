/**
 * Small files for each rule of Spring Boot's loaders. They have no expected verdict, since Spring gives it.
 *
 * @module
 */

import type { Sample } from './verdicts.ts'

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')
const nested = (depth: number, inner: string): string =>
  `a: ${'['.repeat(depth)}${inner}${']'.repeat(depth)}`
const indented = (depth: number): string =>
  Array.from({ length: depth }, (_, level) => `${' '.repeat(level)}a:\n`).join('')

// prettier-ignore
const TABS = [
  'a: 1\n\t\nb: 2', 'a: 1\n  \t\nb: 2', 'a: 1\n\t', '\t\na: 1', 'a:\t1', 'a: \t1', 'a:\t\n  b: 1', 'a: 1\t', 'a: 1\t# why',
  'a\t: 1', 'a: "1"\t', 'a: "1"\t# why', '\t# why\na: 1', '# \twhy\na: 1', 'a:\n\tb: 1', 'a:\n-\tb', 'a: b\tc', 'a: b\n  \tc',
  'a: "b\n\tc"', 'a: [b,\tc]', 'a: [b\t, c]', 'a: [\n\tb\n]', '{\n\t"a": 1\n}', 'a: |\n  b\n  \tc', 'a: |\n  b\n\t\n  c',
  'a: |\t\n  b', 'a: | #\twhy\n  b', 'a: |\n  b\n  \t\nc: 1', 'a: |\n  \tb', 'a: |\n\t\nb: 1', '---\t\na: 1', 'a: &b\t1',
]
// prettier-ignore
const VALUES = [
  '!Qaz2wsx', '"!Qaz2wsx"', '!Qaz@wsx#1', '!Q!az', '!!Qaz', '!', '! 1', '! "<<"', '!Ref b', '!Sub { b: c }', '!Ref [b]',
  '!Ref []', '!Ref {}', '!vault |\n  b', '!<tag:yaml.org,2002:str> b', '!<b> c', '!<tag:yaml.org,2002:str>b', '!!java.util.Date 1', '!!str', '!!str 010',
  '!!str [b]', '!!str\n-', '!!str {b: c}', '!!int 1_0', '!!int b', '!!int 09', '!!int', '!!int "0x1f"', '!!float 1', '!!float b',
  '!!float 1:30.5', '!!bool maybe', '!!null b', '!!null [b]', '!!binary aGk=', '!!binary aGk', '!!binary a', '!!binary a*k=',
  '!!timestamp 2024-01-01', '!!timestamp 2024-01-01 10:00:00Z', '!!timestamp b', '!!seq [b]', '!!seq b', '!!seq {b: c}',
  '!!map {b: c}', '!!map [b]', '!!map', '!!set {b, c}', '!!set {b, b}', '!!set [b]', '!!set {1}', '!!omap [b: 1, c: 2]',
  '!!omap [b]', '!!pairs [b: 1, b: 2]', '!!pairs [{b: 1, c: 2}]', '!!merge b', '!!value b', '!!yaml b',
  '@project.version@', '"@project.version@"', 'v@project.version@', '[@b@]', '@b', '`b`', '%b', '%d{HH:mm} %m', '*', '*.xml',
  '**/*.xml', '&', '&b', '&b.c', '&b/c 1', '&b*c', '&b:c', '&:b', '&b&c', '&ö 1', '&b c: d', '&b - c', '&b &c d', '#b', '|b', '>b',
  '?', '?b', '? b', ':b', ':', '-', '-b', '- b', '=', '<<', '<b', '~', ',b', ']', '}', '._', '.', '0x', '0x_', '0b_', '0_', '09', '1e3',
  '1_', '1:60', '2024-13-45', '2024-01-01T25:61:61Z', '123456789012345678901234567890', 'b: c', 'b:', 'b:c', "'b", "'b'c", '"b"#c',
  '${B}', '${B:c: d}', '${B:}', '${B:#{null}}', '[${B}]', '{b: ${C}}', '["${B}"]', '#{b}', '{{ b }}', '{{ b }} c', '[{{ b }}]', '{cipher}b',
  '[http://b/c?d=e]', '[b?]', '[?b]', '[? b]', '[?]', '[:b]', '[::1]', '[b:c]', '[b:]', '[b: ]', '[-]', '[-, b]', '[- b]', '[b,]', '[,]', '[b,,c]',
  '[b#c]', '[b #c\n]', '{b}', '{b:c}', '{"b":c}', '{b: c,}', '{b: c, b: d}', '{: b}', '{b: ?c}', '&b:c\n  d: 1', '{b\n: c}', '{? b : c}', '[\n"b",\n"c"\n]',
  '"\\/"', '"\\\\/"', '"\\\t"', '"\\d"', '"\\x4"', '"\\x41"', '"\\u00f6"', '"\\ud83d"', '"\\U0001F642"', '"\\U00110000"', '"\\ \\_\\N\\e"',
  '"C:\\users"', '"b\\\n  c"', "'\\/'", '"b\nc"', '"b\n---\nc"', '|\n b\n c', '|\n  b\n c', '|0\n b', '|-2\n  b', '|#c\n b', '\n|\n b',
  '|\n    \n  b', '|\n# why\n b', '|\n  b\n # why\nc: 1', 'b\u0007', '"b\u007F"', '1 # \u001B', 'b\u0085c', 'b\u2028 c', '\uFFFE', '\u00A0b',
]
// prettier-ignore
const KEYS = [
  'a: 1\na: 2', 'a: 1\n"a": 2', '1: a\n"1": b', '1: a\n01: b', '8: a\n010: b', '16: a\n0x10: b', '90: a\n1:30: b', '1: a\n1.0: b',
  '1.0: a\n1.00: b', '1: a\n-1: b', '0: a\n-0: b', 'on: a\nyes: b', 'on: a\noff: b', 'true: a\n"true": b', 'y: a\nyes: b', 'a.b: 1\na:\n  b: 2',
  '2024-01-01: a\n"2024-01-01": b', '[a]: 1\n[a]: 2', '[a]: 1\na: 2', '[a]: 1\n[b]: 2', '[[a]]: 1', '{a: 1}: 1\n{b: 1}: 2', '[]: 1',
  '{a: 1, b: 2}: 1\n{b: 2, a: 1}: 2', '~: 1', 'null: 1', 'a:\n  null: 1', '"null": 1', '~: 1\nnull: 2', '~: 1\n"": 2', '?\n: 1', ': 1', '"": 1', '? a\n? b',
  '? a\n: 1\n? a', '=: 1', '__proto__: 1\nconstructor: 2', 'a:\n- 404: b', 'a:\n- "404": b', 'a:\n- on: b', 'a:\n- b:\n    1: c',
  'a:\n- [b.c]: d', 'a:\n- ~: b', 'a:\n- 2024-01-01: b', 'a: [1: b]', '- 1: a',
  '[{1: a}]: 1', 'a: !!omap [b: [{1: c}]]', 'a: !!pairs [b: [{1: c}]]', 'a: [!!omap [1: b]]', 'a: [!!set {1}]', 'a: ! [b]',
  'a: &b {1: c}\nd: [*b]', 'a:\n- !!str 1: b', '!b a: 1',
  `${'k'.repeat(1_024)}: 1`, `${'k'.repeat(1_025)}: 1`, `? ${'k'.repeat(1_025)}\n: 1`, 'a\nb: 1', '"a":1',
]
// prettier-ignore
const ALIASES = [
  'a: &b 1\nc: *b', 'a: *b', 'a: &b 1\n---\nc: *b', 'a: &b 1\nc: &b 2', 'a: &b k\n*b : 1', 'a: &b k\n*b: 1', 'a: &b a\n*b: 1', '&a b: 1\nc: *a',
  'a: &b [*b]', 'a: &b\n  c: *b', 'a: &b\nc: *b', 'a: &b 1\nc: !!str *b', 'a: &b {c: 1}\nd:\n  <<: *b\n  c: 2', 'a: &b {c: 1}\nd:\n  <<: *b\n  <<: *b',
  'a: &b {c: 1}\nd: {<<: [*b, *b]}', 'a:\n  <<: 1', 'a:\n  <<:', 'a:\n  <<: []', 'a:\n  <<: [1]', '"<<": 1', '<<: {a: 1, a: 2}', '<<: {a: !b c}',
  '<<: {a: !b c}\na: 1', '<<: !b {a: 1}', 'a: &b {c: {1: d}}\ne:\n- <<: *b\n  c: 2',
  'a:\n- <<: {b: 1}', 'a: &b {c: 1}\nd:\n- <<: *b', '<<: &b {c: 1}\nd:\n- <<: *b', 'a: &b {1: c}\nd:\n- <<: *b', 'a: &b\n  [1]\nc: *b',
  `a: &b {c: 1}\nd: [${'*b, '.repeat(200)}]`,
]
// prettier-ignore
const DOCUMENTS = [
  '', '\n', '# why', 'a', '- a', '1', '~', '[]', '{}', '""', '---', '---\n---\n', '--- a', '--- a: 1', '--- - a', '--- {a: 1}', '---a: 1', '----\na: 1',
  'a: 1\n----\nb: 2', 'a: 1\n---b: 2', 'a: 1\n--- # why\na: 2', ' ---\na: 1', 'a: 1\n ---\nb: 2', '...', '...\na: 1', 'a: 1\n...', 'a: 1\n...\n...\n',
  'a: 1\n...\nb: 2', 'a: 1\n... # why\n---\nb: 2', '%YAML 1.1\n---\na: 1', '%YAML 1.2\n---\na: 1', '%YAML 2.0\n---\na: 1', '%YAML 1.1\na: 1',
  '%OTHER b\n---\na: 1', '%TAG !s! tag:yaml.org,2002:\n---\na: !s!str 1', '  a: 1\nb: 2', 'a:\n    b: 1\n  c: 2', 'a:\n- b\nc: 1', 'a:\n  - b\n  c: 1',
  'a:\n   -\n  - b', '- -\n- b', '- a:\n  -\n- b: 1\n  c: 2', 'a: "b\n"c: 1', 'a: [\n]c: 1', '- "b\n"- c', '\uFEFFa: 1', '\uFEFF\uFEFFa: 1', 'a: 1\n\uFEFF# why', 'a: 1\r\nb: 2\rc: 3', 'a: 1\0', latin1('a: Köln'),
  nested(49, 'b'), nested(50, 'b'), nested(50, ''), nested(51, ''), indented(50), indented(51),
]
// prettier-ignore
const PROPERTIES = [
  '', 'a', '=', 'a=1\na=2', 'a=\\', 'a=C:\\users', 'a=C:\\\\users', 'a=C:\\Users', 'a\\u=1', 'a=\\u00f6', 'a=\\u00F', 'a=\\u00f\\\n6', 'a=\\uu00f6',
  '# C:\\users', '#\\users', '# \\users', '#  \\users', ' #\\users', ' # \\users', '!\\users', '#--\\users', '#ö\\users', '# a\n# \\users', '! a\n# \\users',
  '# a\n\n# \\users', '#---\n# \\users', '#--- \n# \\users', '#--- \n # C:\\users', '#----\n# \\users', 'a=b\\\n# C:\\users', 'a=b\\\\\n# C:\\users', '# abc\\\nb=\\users', '#\\\nb=\\users',
  '\\#abc=\\users', 'a=b\u2028# C:\\users', '\uFEFFa=1', '\uFEFF# C:\\users', 'a[]=b,\\users', 'a=@project.version@', 'a=${b', latin1('a=Köln'),
]

export const WRITTEN_FILES: readonly Sample[] = [
  ...[...TABS, ...VALUES.map((value) => `a: ${value}\n`), ...KEYS, ...ALIASES, ...DOCUMENTS].map(
    (content): Sample => ({ format: 'yaml', content }),
  ),
  ...PROPERTIES.map((content): Sample => ({ format: 'properties', content })),
]
