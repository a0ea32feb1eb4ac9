import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readConfigFile } from './file-layer.ts'
import { loadConfig } from './load-config.ts'

test('reads a real file, and reports a missing file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-config-'))
  try {
    const path = join(folder, 'rollcall.yaml')
    const load = () =>
      loadConfig({ flags: { config: path }, env: {}, readFile: readConfigFile, hostname: 'h' })
    expect(load).toThrow(`the file ${path} cannot be read (ENOENT)`)
    writeFileSync(path, '\uFEFFzone: Zürich\r\n')
    expect(load).toThrow('zone (')
    writeFileSync(path, '\uFEFFzone: zurich\r\n')
    expect(load().config.zone).toBe('zurich')
    writeFileSync(path, '\uFEFFzone: bern\r\n', 'utf16le')
    expect(load().config.zone).toBe('bern')
    writeFileSync(path, 'zone: koeln # Köln\n', 'latin1')
    expect(load().config.zone).toBe('koeln')
    writeFileSync(path, '# Köln\ndata: ./Köln\n', 'latin1')
    expect(load).toThrow(`the file ${path} is not valid UTF-8 in line 2.`)
  } finally {
    rmSync(folder, { recursive: true })
  }
})
