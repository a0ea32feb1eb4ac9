import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { invariant, silentLog } from '@rollcall/runtime'
import { createAuthority, FakeClock, type TestCertificate } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { tlsRisks } from './checks/certificates.ts'
import { openTlsFiles } from './tls-files.ts'

const DAY_MS = 86_400_000
const NOW_MS = Date.UTC(2030, 0)
const day = (days: number) => new Date(NOW_MS + days * DAY_MS)
const ca = await createAuthority()

async function follow(first: TestCertificate) {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-tls-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true })
  })
  const [paths, clock] = [{ tlsCert: join(folder, 'tls.pem') }, new FakeClock(NOW_MS)]
  writeFileSync(paths.tlsCert, first.cert + first.key)
  const files = await openTlsFiles(paths, { clock, log: silentLog })
  invariant(files !== undefined, 'a path is set')
  const look = async (days = 0) => {
    clock.bendWall(days * DAY_MS)
    await files.look()
    await files.look()
    return {
      cert: files.current.context.cert,
      risks: tlsRisks(paths, files, clock.wallMs()).join(),
    }
  }
  const replace = ({ cert, key }: TestCertificate) => {
    writeFileSync(paths.tlsCert, cert + key)
    return look()
  }
  return { look, replace }
}

test.each([
  ['it expired at 2029-12-31', () => ca.server({ notAfter: day(-1) })],
  ['it is valid only from 2030-01-02', () => ca.server({ notBefore: day(1) })],
  ['it is not for servers', () => ca.client('pay')],
])('keeps a good certificate in place of one of which %s', async (words, issue) => {
  const good = await ca.server()
  const { replace } = await follow(good)
  expect(await replace(await issue())).toEqual({
    cert: good.cert,
    risks: expect.stringContaining(words) as string,
  })
})

test('takes a certificate by itself when it becomes valid', async () => {
  const { replace, look } = await follow(await ca.server())
  const later = await ca.server({ notBefore: day(1) })
  await replace(later)
  expect(await look(2)).toEqual({ cert: later.cert, risks: '' })
})

test('names for a day what a new certificate lacks, unless a later one has it again', async () => {
  const { replace, look } = await follow(
    await ca.server({ names: ['a.example', 'b.example', 'lb', '::1'] }),
  )
  expect((await replace(await ca.server({ names: ['*.x.example', 'a.example'] }))).risks).toContain(
    '(b.example, lb, ::1)',
  )
  expect(
    (await replace(await ca.server({ names: ['*.x.example', 'a.example', 'b.example', '::1'] })))
      .risks,
  ).toContain('(lb)')
  expect((await look(2)).risks).toBe('')
})
