/**
 * The programs that read the files of `deploy/` accept them.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { DEPLOY, deployed } from '../../support/deployments.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { debianPackage, run } from '../programs.ts'

test.each(['rollcall.service', 'rollcall-agent.service', 'rollcall-sentinel-fetch.service'])(
  'systemd has no complaint about %s, and rates it as hardened',
  async (unit) => {
    await using folder = await temporaryFolder()
    const file = join(folder.path, unit)
    const installed = `ExecStart=${join(ROOT, COMMAND)} `
    await writeFile(file, deployed(`systemd/${unit}`).replace('ExecStart=rollcall ', installed))
    // An unknown setting is only a warning.
    expect(await run(['systemd-analyze', 'verify', file])).toBe('')
    // The agent's checks must see /home and /tmp.
    const threshold = unit === 'rollcall-agent.service' ? 28 : 25
    await run(['systemd-analyze', 'security', '--offline=true', `--threshold=${threshold}`, file])
  },
)

test('the alerts pass their tests', async () => {
  const promtool = join(await debianPackage('prometheus'), 'usr/bin/promtool')
  const cwd = join(DEPLOY, 'prometheus')
  expect(await run([promtool, 'test', 'rules', 'alerts.test.yaml'], { cwd })).toContain('SUCCESS')
})
