import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { dayOf, type SumRow } from '@rollcall/sentinel'

/** Returns the line of a fetcher for one passed call of `/pay` in `shop`, or for `fields`. */
export function sumLine(atMs: number, fields: Partial<Record<keyof SumRow, unknown>> = {}): string {
  const names = { time: new Date(atMs), app: 'shop', resource: '/pay', machines: 1 }
  const calls = { pass: 1, block: 0, success: 0, exception: 0, averageMs: 0 }
  return `${JSON.stringify({ ...names, ...calls, ...fields })}\n`
}

/** A temporary folder of fetchers. */
export class DayFolder implements Disposable {
  readonly path = mkdtempSync(join(tmpdir(), 'rollcall-days-'))

  fileOf(atMs: number, ending = 'ndjson'): string {
    return join(this.path, `${dayOf(atMs)}.${ending}`)
  }

  add(...line: Parameters<typeof sumLine>): void {
    appendFileSync(this.fileOf(line[0]), sumLine(...line))
  }

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true })
  }
}
