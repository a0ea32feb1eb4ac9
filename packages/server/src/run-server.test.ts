import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Reloads } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runServer } from './run-server.ts'
import { FdSink } from './telemetry/fd-sink.ts'

test('reports the token of the file and the options without effect, before it listens', async () => {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-run-'))
  onTestFinished(() => {
    rmSync(data, { recursive: true })
  })
  const config = join(data, 'rollcall.yaml')
  writeFileSync(config, 'token: of-the-file\nengine: memory\nlogLevel: error')
  const stopping = new AbortController()
  const reports: string[] = []
  const report = (text: string) => void reports.push(text)

  const code = await runServer({
    flags: { config, data, http: '127.0.0.1:0', insecure: true },
    env: {},
    warn: report,
    onToken: report,
    stdout: (line) => {
      report(line)
      stopping.abort()
    },
    signal: stopping.signal,
  })

  expect(code).toBe(0)
  expect(reports).toEqual([
    expect.stringMatching(/^--insecure has no effect/),
    'of-the-file',
    expect.stringMatching(/^listening on /),
  ])
})

test('a reload applies the log level, and counts other changes and a broken file', async () => {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-run-'))
  onTestFinished(() => rmSync(data, { recursive: true }))
  const config = join(data, 'rollcall.yaml')
  writeFileSync(config, 'engine: memory\nlogLevel: warn')
  const written = vi.spyOn(FdSink.prototype, 'write').mockImplementation(() => {})
  onTestFinished(() => written.mockRestore())
  const stopping = new AbortController()
  const reloads = new Reloads()
  const lines: string[] = []
  const ended = runServer({
    flags: { config, data, http: '127.0.0.1:0' },
    env: {},
    stdout: (line) => lines.push(line),
    reloads,
    signal: stopping.signal,
  })
  const url = await until('it listens', () => lines[0]?.split(' ').at(-1))
  const reloadWith = async (text: string) => {
    written.mockClear()
    writeFileSync(config, text)
    reloads.request()
    const metrics = await (await fetch(`${url}/metrics`)).text()
    return { metrics, log: written.mock.calls.join('') }
  }

  const changed = await reloadWith('engine: memory\nlogLevel: info\nzone: b\ntoken: a-new-secret')
  expect(changed.log).toContain('"logLevel":"info","msg":"reloaded"')
  expect(changed.log).toMatch(/"options":\["(zone","token|token","zone)"\]/)
  expect(changed.log).not.toContain('a-new-secret')
  expect(changed.metrics).toContain('rollcall_options_awaiting_restart 2')
  const broken = await reloadWith('logLevel: loud')
  expect(broken.metrics).toContain('rollcall_file_problems{file="config"} 1')
  const back = await reloadWith('engine: memory\nlogLevel: warn')
  expect(back.log).toBe('')
  expect(back.metrics).toContain('rollcall_file_problems{file="config"} 0')
  expect(back.metrics).toContain('rollcall_options_awaiting_restart 0')
  stopping.abort()
  expect(await ended).toBe(0)
})
