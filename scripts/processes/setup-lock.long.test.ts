import { Child, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'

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
