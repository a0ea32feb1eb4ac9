import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runJob } from './run-job.ts'

const HANGS = `console.log('running'); setInterval(() => {}, 1_000)`
const launch = { program: process.execPath, env: process.env }

async function setUp() {
  const folder = await temporaryFolder()
  const log = join(folder.path, 'job.log')
  const stop = new AbortController()
  const runScript = (source: string, limitMs = 60_000) => {
    const file = join(folder.path, 'job.mjs')
    writeFileSync(file, source)
    return runJob({ kind: 'script', file, args: [] }, { launch, log, stop: stop.signal, limitMs })
  }
  const output = () => readFileSync(log, 'utf8')
  return {
    log,
    stop,
    runScript,
    output,
    [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose](),
  }
}

test('the exit code decides about a script, and the log has both of its streams', async () => {
  await using t = await setUp()
  const passing = `console.log('1 passed, 1 failed'); console.log('7 passed, 0 failed')`
  expect(await t.runScript(passing)).toEqual({ isPassed: true, remark: '7 passed, 0 failed' })
  const failing = `console.log('out'); console.error('error'); process.exit(3)`
  expect(await t.runScript(failing)).toEqual({ isPassed: false, remark: 'exit code 3' })
  expect(t.output()).toBe('out\nerror\n')
})

test('a job runs with the program and the variables of its versions', async () => {
  await using t = await setUp()
  const program = `${t.log}.sh`
  writeFileSync(program, '#!/bin/sh\necho "$ROLLCALL_ETCD_BIN $*"', { mode: 0o755 })
  const other = { program, env: { ROLLCALL_ETCD_BIN: '/opt/etcd' } }
  const job = { kind: 'themes', run: 'check', themes: [] } as const
  await runJob(job, { launch: other, log: t.log, stop: t.stop.signal, limitMs: 60_000 })
  expect(t.output()).toBe('/opt/etcd scripts/test.mjs --check\n')
})

test('a job that hangs fails at its time limit', async () => {
  await using t = await setUp()
  expect(await t.runScript(HANGS, 1)).toEqual({
    isPassed: false,
    remark: 'stopped at its time limit',
  })
})

test('an interrupted job has no outcome', async () => {
  await using t = await setUp()
  const outcome = t.runScript(HANGS)
  await until('the job runs', () => t.output().includes('running') || undefined)
  t.stop.abort()
  expect(await outcome).toBeUndefined()
})

test('a test file that cannot run fails', async () => {
  await using t = await setUp()
  const job = { kind: 'test-file', project: 'unit', file: 'scripts/absent.test.ts' } as const
  const outcome = await runJob(job, { launch, log: t.log, stop: t.stop.signal, limitMs: 60_000 })
  expect(outcome).toEqual({ isPassed: false, remark: '0 passed, 1 failed' })
})
