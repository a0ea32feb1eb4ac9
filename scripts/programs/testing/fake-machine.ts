import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { onTestFinished } from 'vitest'
import type { Machine } from '../machine.mjs'

export interface FakeMachine extends Machine {
  /** Writes a program that prints `output`, and returns its absolute path. */
  readonly install: (path: string, output?: string, exitCode?: number) => string
}

/** Returns a machine without programs, in a temporary folder. Its PATH is `bin` and then `sbin`. */
export function fakeMachine(osRelease: Machine['osRelease'] = {}): FakeMachine {
  const root = mkdtempSync(join(tmpdir(), 'rollcall-machine-'))
  onTestFinished(() => {
    rmSync(root, { recursive: true })
  })
  return {
    env: { PATH: `${root}/bin:${root}/sbin` },
    cache: join(root, 'cache'),
    osRelease,
    install: (path, output = '', exitCode = 0) => {
      const file = resolve(root, path)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, `#!/bin/sh\necho '${output}'\nexit ${exitCode}\n`, { mode: 0o755 })
      return file
    },
  }
}
