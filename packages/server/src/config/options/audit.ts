/**
 * The option of the audit log.
 *
 * @module
 */

import { Type } from 'typebox'
import { path } from '../field-notes.ts'

export const AUDIT_FIELDS = {
  auditLog: Type.Optional(
    path({
      description:
        'File that gets a line for each change and each refusal, or `stdout`, or `off`. `limits.auditMaxBytes` limits the size.',
      placeholder: 'FILE',
      defaultText: '`audit.log` in the data directory if `access` is set, otherwise `off`',
      changing: 'The old files stay, and no longer count towards the limit.',
    }),
  ),
}
