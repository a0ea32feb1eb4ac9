/**
 * Finds the properties that look like passwords. The history keeps a value long after its resource
 * has lost it.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import { isSecretName, namesText, SECRET_TEXT } from '../formats/ansible-secrets.ts'
import type { Row } from '../row.ts'

type Values = Readonly<Record<string, string | null>>

/** Columns such as `use_password` hold no secret. */
const NO_SECRET = /^(?:true|false|yes|no|)$/i
/** In a table, these words alone are more often an identifier or a method. */
const ORDINARY_NAME = /^(?:key|auth)$/i
/** Unlike variables, columns are often named in the user's language. */
const TRANSLATED_NAME =
  /密[碼钥鑰]|パスワード|비밀번호|passwort|kennwort|contraseña|mot.de.passe|пароль/i

/** Returns the names of the properties that have a secret in at least one of `all`. */
export function secretNames(all: readonly Values[]): string[] {
  const names = new Set<string>()
  const verdicts = new Map<string, boolean>()
  for (const values of all) {
    for (const [name, value] of Object.entries(values)) {
      if (value === null || names.has(name) || NO_SECRET.test(value)) continue
      if (getOrAdd(verdicts, name, () => isSecretColumn(name)) || SECRET_TEXT.test(value))
        names.add(name)
    }
  }
  return [...names]
}

/** Returns the columns with secrets. The primary key is left out, since it cannot be omitted. */
export function secretColumns(rows: readonly Row[], primaryKey: string | undefined): string[] {
  const names = secretNames(rows.map(({ properties }) => properties))
  return names.filter((name) => name !== primaryKey)
}

function isSecretColumn(name: string): boolean {
  return TRANSLATED_NAME.test(name) || (isSecretName(name) && !ORDINARY_NAME.test(name))
}

/** Returns the warning of an import about its `columns` with secrets. */
export function secretColumnNotes(columns: readonly string[]): string[] {
  const [first] = columns
  if (first === undefined) return []
  const option = /^[\p{L}\p{N}_.-]+$/u.test(first) ? `${first}=` : `"${first}="`
  return [
    `These columns look like passwords: ${namesText(columns)}. Everyone who may read the namespace sees their values, and the history keeps them until "rollcall resource purge". Omit a column with --map ${option}.`,
  ]
}
