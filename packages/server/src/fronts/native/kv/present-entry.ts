/**
 * The JSON form of a key.
 *
 * @module
 */

import type { KvEntry } from '@rollcall/protocol'
import type { KeyValue } from '../../../operations/index.ts'
import { base64Of } from '../../shared/base64.ts'

export function presentEntry(entry: KeyValue, keysOnly = false): KvEntry {
  const { key, value, modRevision, createRevision, lease } = entry
  return {
    key,
    ...(!keysOnly && { valueBase64: base64Of(value) }),
    modRevision,
    createRevision,
    ...(lease > 0 && { lease }),
  }
}
