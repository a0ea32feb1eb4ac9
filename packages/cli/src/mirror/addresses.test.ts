import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { registrySettings } from '../client-options.ts'
import { rollcallAddress } from './addresses.ts'

test('follows the token file, and keeps the present token out of messages', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-token-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const tokenFile = join(folder, 'token')
  writeFileSync(tokenFile, 'one')
  const address = rollcallAddress(registrySettings({ tokenFile }, {}), silentLog, 'consul')
  writeFileSync(tokenFile, 'two')
  expect(address.servers[0]?.headers['authorization']).toBe('Bearer two')
  expect(address.secrets).toEqual(['two'])
})
