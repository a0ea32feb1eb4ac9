import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { rollcallAddress } from './addresses.ts'

test('follows the token file, and keeps the present token out of messages', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-token-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const tokenFile = join(folder, 'token')
  writeFileSync(tokenFile, 'one')
  const settings = { servers: ['http://n1'], token: undefined, tokenFile }
  const address = rollcallAddress(settings, silentLog, 'consul')
  writeFileSync(tokenFile, 'two')
  expect(address.servers[0]?.headers['authorization']).toBe('Bearer two')
  expect(address.secrets).toEqual(['two'])
})
