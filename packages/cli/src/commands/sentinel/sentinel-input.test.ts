import { expect, test } from 'vitest'
import { parseRules } from './sentinel-input.ts'

const RULES = [{ resource: 'http://a/*订单*/,]', count: 2.5, clusterMode: false }]
const JSON_TEXT = JSON.stringify(RULES, undefined, 2)
const YAML = '- resource: 1.10\n  count: 2 # a second\n  limitApp:\n'

const parse = (input: string | Uint8Array, encoding?: string) =>
  parseRules(Buffer.from(input), { name: 'The input', kind: 'flow', encoding })

test.each([
  ['a list', JSON_TEXT],
  ['the output of --json', JSON.stringify({ app: 'a', kind: 'flow', revision: 7, rules: RULES })],
  ['a mark and the line ends of Windows', `\uFEFF${JSON_TEXT.replaceAll('\n', '\r\n')}`],
  ['UTF-16, as PowerShell redirects', Buffer.from(`\uFEFF${JSON_TEXT}`, 'utf16le')],
  ['comments', `// "limits\n${JSON_TEXT.replace('2.5,', '2.5, /* a\nsecond */')} // end`],
  ['an answer of the original dashboard', JSON.stringify({ success: true, code: 0, data: RULES })],
  ['an answer of Nacos 1', JSON.stringify({ dataId: 'a', content: `// limits\n${JSON_TEXT}` })],
  ['an answer of Nacos 2', JSON.stringify({ code: 0, data: JSON_TEXT })],
  ['an answer of Nacos 3', JSON.stringify({ code: 0, data: { content: JSON_TEXT } })],
  ['last commas', JSON_TEXT.replace('false', 'false,').replace('}', '}, // one')],
])('reads %s', async (_, input) => {
  expect(await parse(input)).toEqual(RULES)
})

test.each([YAML, `# limits\n---\nrules:\n${YAML}`])(
  'keeps the values of %j as text',
  async (text) => {
    expect(await parse(text)).toEqual([{ resource: '1.10', count: '2', limitApp: null }])
  },
)

test('reads GBK only if it is named', async () => {
  const bytes = Buffer.from('[{"resource":"\xb6\xa9\xb5\xa5"}]', 'latin1')
  await expect(parse(bytes)).rejects.toThrow(/not valid UTF-8 in line 1.*--encoding/)
  expect(await parse(bytes, 'gbk')).toEqual([{ resource: '订单' }])
})

test.each([
  ['', 'is empty. For no rules, write []'],
  ['# nothing\n', 'is empty'],
  ['rules:\n', 'must be a list of rules'],
  ['{"resource":"a","count":1}', 'Put a single rule in [ ]'],
  ['{"kind":"param","rules":[]}', 'of the kind param, not flow'],
  ['{"success":false,"msg":"no ip","data":[]}', 'reports a failure: "no ip". Export the rules'],
  ['{"code":20004,"message":"not found","data":"[]"}', 'reports a failure: "not found"'],
  ['{"dataId":"a","content":"[{"}', 'The configuration in the input is not JSON'],
  ['{"flow":[],"param":[]}', 'has lists in "flow", "param". Give only the list of flow rules'],
  ['<!DOCTYPE html>\n<a href="x">: y: z', 'is HTML or XML'],
  ['config data not exist', 'starts with "config data not exist"'],
  ['[{}, {"__proto__":{}}]', 'has the field "__proto__" in rule 2; remove it'],
  ['- __proto__: 1', 'has the field "__proto__" in rule 1'],
  ['```json\n[]\n```', 'Remove the lines with ```'],
  ['- resource: a\n  count:\u00A05', 'no-break space in line 2; replace it'],
  ['[{}, null]', 'in rule 2'],
  ['[,]', 'is not JSON'],
  ['[/* one\n two */ {"count" 1}]', 'line 2, column 18'],
  ['- count: 1\n  count: 2\n', 'not valid YAML in line 2'],
  ['- count: 1\n---\n- count: 2\n', 'has 2 documents'],
])('refuses %j', async (input, sentence) => {
  await expect(parse(input)).rejects.toMatchObject({
    code: 'invalid_argument',
    message: expect.stringContaining(sentence),
  })
})
