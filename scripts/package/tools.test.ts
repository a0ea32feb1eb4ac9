import { expect, test } from 'vitest'
import { fakeMachine } from '../programs/testing/fake-machine.ts'
import { missingTools } from './tools.ts'

test('names all missing tools at once, and none once they are installed', () => {
  const machine = fakeMachine({ ID: 'debian', VERSION_ID: '12' })
  for (const name of ['gzip', 'readelf', 'strip', 'tar']) machine.install(`bin/${name}`)
  expect(missingTools(machine)).toEqual([
    'cc is not on the PATH. Debian has it in the package gcc.',
    'go is not on the PATH. Debian has it in the package golang-go.',
    expect.stringMatching(/^node-26 is missing.* needs micromamba/),
    expect.stringMatching(/^etcd-3.6 is missing.* needs Go/),
    expect.stringMatching(/^nfpm is missing.* needs Go/),
  ])
  for (const name of ['cc', 'go', 'micromamba']) machine.install(`bin/${name}`)
  expect(missingTools(machine)).toEqual([])
})
