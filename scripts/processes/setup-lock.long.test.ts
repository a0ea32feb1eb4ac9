import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Child, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { nodeOf } from '../programs/node-versions.mjs'
import { fakeMachine } from '../programs/testing/fake-machine.ts'

/** Holds the lock until it gets a line, and first starts a child that needs the lock too. */
const HOLDER = `
import { execFileSync } from 'node:child_process'
import { lockSetup } from './scripts/processes/setup-lock.mjs'
const [folder, role] = process.argv.slice(1)
const release = lockSetup(folder)
if (role !== 'child') {
  execFileSync(process.execPath, [...process.execArgv, folder, 'child'])
  console.log('locked')
  process.stdin.on('data', release)
}`

const start = (folder: string) =>
  new Child({ args: ['--input-type=module', '-e', HOLDER, folder], hasInput: true })
const printed = (child: Child, text: string) =>
  child.line(text, (line) => line.includes(text) || undefined)

test.for(['is done', 'is killed'])('a second setup waits until the first %s', async (end) => {
  await using folder = await temporaryFolder()
  await using first = start(folder.path)
  await printed(first, 'locked')
  await using second = start(folder.path)
  await printed(second, `waiting for process ${first.pid}`)
  expect(second.stdout).not.toContain('locked')

  if (end === 'is killed') await first.kill9()
  else first.send('release')
  await printed(second, 'locked')
})

test('two commands that need the same program download it once', async () => {
  const machine = fakeMachine()
  const calls = join(dirname(machine.cache), 'calls')
  const node = nodeOf('node-26', machine)
  // The download ends when the test has created `done`.
  const download = `echo >> ${calls}; until [ -e ${calls}.done ]; do sleep 0.05; done
    mkdir -p ${dirname(node)}; touch ${node}`
  writeFileSync(machine.install('bin/micromamba'), `#!/bin/sh\n${download}`)
  const script = `
    import { provide } from './scripts/programs/provide.mjs'
    console.log(provide(['node-26'], ${JSON.stringify(machine)}))`
  const env = { PATH: `${machine.env['PATH']}:${process.env['PATH']}` }
  await using first = new Child({ args: ['--input-type=module', '-e', script], env })
  await until('the download has begun', () => existsSync(calls) || undefined)
  await using second = new Child({ args: ['--input-type=module', '-e', script], env })
  await printed(second, `waiting for process ${first.pid}`)

  writeFileSync(`${calls}.done`, '')

  await printed(second, 'true')
  expect(readFileSync(calls, 'utf8')).toBe('\n')
})
