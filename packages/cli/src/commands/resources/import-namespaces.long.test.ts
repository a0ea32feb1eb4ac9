import { expect, test } from 'vitest'
import { accessText } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'

const IMPORT = 'resource import machine --create-namespaces'

async function setUp() {
  const access = accessText({
    ops: [{ area: 'namespaces', may: 'write', prefix: '' }],
    team: [
      { area: 'namespaces', may: 'write', prefix: 'shop/team' },
      { area: 'services', may: 'write', prefix: 'a' },
    ],
  })
  const r = await openRegistry({ access })
  /** Returns all output of a command. The lines of its input are separated by `|`. */
  const say = async (line: string, csv = '', token = 'ops') => {
    const { err, out } = await r.run([...line.split(' '), '--token', token], {
      input: csv.replaceAll('|', '\n'),
    })
    return [...err, ...out].join('\n')
  }
  return { ...r, say }
}

test('creates namespaces only on request, after a preview, and only once', async () => {
  await using r = await setUp()
  const csv = 'hostname,ns|a,总部/oa系统|b,总部/db|c,pool'
  expect(await r.say('resource import machine', csv)).toContain('use --create-namespaces')
  expect(await r.say(`${IMPORT} --dry-run`, csv)).toMatch(
    /^create branch 总部\ncreate leaf 总部\/db\n/,
  )
  expect(await r.say(IMPORT, csv)).toBe('Added 3 namespaces and 3 resources.')
  expect(await r.say(IMPORT, csv)).toBe('Added 0 resources; 3 unchanged.')
  expect(await r.say(`${IMPORT} --update`, 'hostname,ns|c,总部/web')).toBe(
    'Added 1 namespace and 0 resources, moved 1.',
  )
})

test('creates nothing if a name or a row is invalid', async () => {
  await using r = await setUp()
  const csv = 'hostname,ns|a,总部/OA系统|,总部/db|c,总部/web'
  expect(await r.say(IMPORT, csv)).toMatch(
    /Row 2: .*mean "总部\/oa系统"\?\nRow 3: .*at least one property/,
  )
  expect(await r.say('resource import machine', csv)).toContain('mean "总部/oa系统"?')
  expect(await r.say('ns list')).not.toContain('总部')
})

test('a missing --ns becomes a leaf, or a branch if rows name namespaces below it', async () => {
  await using r = await setUp()
  expect(await r.say(`${IMPORT} --ns a`, 'hostname,ns|a,pool')).toContain('1 namespace and')
  expect(await r.say(`${IMPORT} --ns b`, 'hostname,ns|b,b/c')).toContain('2 namespaces and')
  expect(await r.say(`${IMPORT} --ns c --replace`, 'hostname|c')).toContain('c has 1 resource')
})

test('a narrow token creates only its own namespaces, and writes no part of a bad file', async () => {
  await using r = await setUp()
  const csv = 'hostname,ns|a,shop/team/db'
  expect(await r.say(IMPORT, csv, 'team')).toContain('you may not write "shop"')
  await r.say('ns create shop --kind branch')
  expect(await r.say(IMPORT, `${csv}|b,shop/other`, 'team')).toMatch(
    /nothing was written.\nRow 3: .*may not/,
  )
  expect(await r.say(IMPORT, `${csv}|,shop/team/db`, 'team')).toContain(
    'only its namespaces were created.\nRow 3',
  )
  expect(await r.say(IMPORT, csv, 'team')).toBe('Added 1 resource.')
})

test('says how to go on if a row collides with the copy of a template', async () => {
  await using r = await setUp()
  await r.say('ns create shop --kind branch')
  await r.say('resource add collect name=x measurement_type=CPU --ns shop --template')
  const line = 'resource import collect --create-namespaces'
  const csv = 'name,measurement_type,ns|x,MEM,shop/db'
  expect(await r.say(line, csv)).toMatch(/repeat it with --update.*only its namespaces/s)
  expect(await r.say(`${line} --update`, csv)).toContain('updated 1')
})
