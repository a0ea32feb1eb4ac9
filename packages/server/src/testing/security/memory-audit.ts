import type { AuditLine } from '@rollcall/protocol'
import { fieldsOf, startOf } from '../../node/audit/line.ts'
import type { AuditWriter } from '../../security/index.ts'

/** An audit log without a disk, which neither counts repetitions nor filters. */
export function memoryAudit(): AuditWriter & { readonly lines: AuditLine[] } {
  const lines: AuditLine[] = []
  return {
    lines,
    write: (event) => lines.push(JSON.parse(startOf(0, 'n1') + fieldsOf(event)) as AuditLine),
    search: () =>
      Promise.resolve(
        lines.map((line, at) => ({ line, place: [0, 0, at, at] as const })).reverse(),
      ),
  }
}
