import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runServer } from './run-server.ts'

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
