import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import type { AuditEvent } from '../../security/index.ts'
import { accessText, ChangingAccess } from '../../testing/security/access.ts'
import { auditAccessFile } from './access.ts'

test('the audit log has the access file of the start, and each principal that changes later', () => {
  const rules = (may: 'read' | 'write') => [{ area: 'keys', prefix: '', may } as const]
  const [reads, writes] = [rules('read'), rules('write')]
  const file = new ChangingAccess(accessText({ same: reads, pay: reads, old: reads }))
  const lines: AuditEvent[] = []
  auditAccessFile(file, { record: (line) => lines.push(line) })
  const next = accessText({ same: reads, pay: writes, hr: reads })
  file.write(next)
  file.write(`${next} # a comment`)
  expect(lines.map(({ operation, name, action }) => [operation, name, action])).toEqual([
    ['access.load', undefined, undefined],
    ['access.change', 'pay', 'change'],
    ['access.change', 'old', 'remove'],
    ['access.change', 'hr', 'add'],
  ])
  expect(lines[1]?.id).toBe(createHash('sha256').update(next).digest('hex').slice(0, 12))
})
