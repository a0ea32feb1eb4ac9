import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

const DEVICES = 'ID,hostname,note\n1,a,\n2,Unnamed device,=x\n3,Unnamed device,\n4,,\n5,b,\n'

async function setUp() {
  const r = await openRegistry()
  const folder = mkdtempSync(join(tmpdir(), 'rejects-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const put = (options: readonly string[], input = DEVICES) =>
    r.run(['resource', 'import', 'machine', '--ns', 'pool', ...options], { input })
  return { ...r, put, file: join(folder, 'rejected.csv') }
}

test('offers to import the valid rows, and saves the others so that they import once corrected', async () => {
  await using r = await setUp()

  const refused = await r.put([])
  const preview = await r.put(['--rejects', r.file, '--dry-run'])
  const wasSavedEarly = existsSync(r.file)
  const done = await r.put(['--rejects', r.file, '--json'])
  const saved = readFileSync(r.file, 'utf8')
  const corrected = saved
    .replace(',Unnamed device', ',c')
    .replace(',Unnamed device', ',d')
    .replace('4,,', '4,e,')
  const rest = await r.put(['--dry-run'], corrected)

  expect([refused.code, refused.err.join()]).toEqual([1, expect.stringContaining('--rejects FILE')])
  expect([preview.code, wasSavedEarly]).toEqual([0, false])
  expect(preview.text).toContain('reject row 3 and 1 more: The hostname "Unnamed device"')
  expect(JSON.parse(done.text)).toMatchObject({ added: 2, rejected: 3 })
  expect(saved).toMatch(
    /,,2,Unnamed device,'=x,"Row 3: The hostname ""Unnamed device"" is repeated/,
  )
  expect(rest.text).toMatch(/pool: ID=2 hostname=c note="?=x"?\n.*\n.*\nWould add 3 resources/)
})

test('refuses a file without valid rows, and options that would lose data', async () => {
  await using r = await setUp()
  writeFileSync(r.file, DEVICES)
  const errorOf = async (options: readonly string[], input?: string) =>
    (await r.put(['--rejects', r.file, ...options], input)).err.join()

  expect(await errorOf([], 'hostname\na\na\n')).toContain('so nothing was written')
  expect(await errorOf(['--prune'])).toContain('cannot be combined')
  expect(await errorOf(['--replace'])).toContain('cannot be combined')
  expect(await errorOf(['--file', r.file])).toContain('would overwrite')
  expect(await errorOf(['--rejects', '-'])).toContain('needs the name of a file')
  expect(readFileSync(r.file, 'utf8')).toBe(DEVICES)
})

test('reads the sheet of a workbook that --sheet names', async () => {
  await using r = await setUp()
  const file = join(import.meta.dirname, '../../../../inventory/src/testing/libreoffice.xlsx')

  expect((await r.put(['--file', file, '--sheet', 'R&D'])).text).toContain('Added 1 resource')
})

test.each(['localhost\n', 'web-1\nweb-2\n'])(
  'names the command for the Ansible inventory %j',
  async (input) => {
    await using r = await setUp()

    const { code, err } = await r.put([], input)

    expect([code > 0, err.join()]).toEqual([
      true,
      expect.stringContaining('ansible-inventory -i FILE --list'),
    ])
  },
)
