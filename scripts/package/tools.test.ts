import { expect, test } from 'vitest'
import { fakeMachine } from '../programs/testing/fake-machine.ts'
import { missingTools } from './tools.ts'

test('names all missing tools at once, and none once they are installed', () => {
  const machine = fakeMachine({ ID: 'debian', VERSION_ID: '12' })
  for (const name of ['gzip', 'readelf', 'strip']) machine.install(`bin/${name}`)
  expect(missingTools(machine)).toEqual([
    expect.stringMatching(/^cc is not on the PATH. Install GCC 16/),
    expect.stringMatching(/^go is not on the PATH. Install Go 1.27/),
    'tar is not on the PATH. Debian has it in the package tar.',
    expect.stringMatching(/^node-26 is missing.* needs micromamba/),
    expect.stringMatching(/^etcd-3.6 is missing.* needs Go/),
    expect.stringMatching(/^nfpm is missing.* needs Go/),
  ])
  for (const name of ['cc', 'go', 'tar', 'micromamba']) machine.install(`bin/${name}`)
  expect(missingTools(machine)).toEqual([])
})

test('names a compiler that does not know C23', () => {
  const machine = fakeMachine()
  const path = machine.install('bin/cc', 'unrecognized command-line option', 1)
  expect(missingTools(machine)[0]).toContain(`${path} does not accept -std=c23. Install GCC 16`)
})
