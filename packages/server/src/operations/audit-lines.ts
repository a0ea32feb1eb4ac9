/**
 * Reports the result of a call to the audit log.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import {
  attributionOf,
  isChange,
  isRefusal,
  type Audit,
  type AuditSubject,
} from '../security/index.ts'
import type { Attempt } from './decide.ts'
import type { AuditLines } from './rows.ts'

export interface AuditedAttempt extends Attempt {
  readonly audit: Audit
  /** Builds the audit lines of the call. If it is undefined, only a refusal is recorded. */
  readonly linesOf: AuditLines | undefined
}

/**
 * Runs a call and logs its result. It returns the promise of `run` itself, so logging adds no
 * delay.
 */
export function recorded(
  call: AuditedAttempt,
  args: readonly unknown[],
  run: () => unknown,
): unknown {
  let result: unknown
  try {
    result = run()
  } catch (error) {
    failed(call, args, error)
    throw error
  }
  if (result instanceof Promise) {
    result.then(
      (value) => {
        succeeded(call, args, value)
      },
      (error: unknown) => {
        failed(call, args, error)
      },
    )
  } else succeeded(call, args, result)
  return result
}

function succeeded(call: AuditedAttempt, args: readonly unknown[], value: unknown): void {
  for (const subject of call.linesOf?.(args, value) ?? []) {
    call.audit.record({ ...attemptOf(call), ...subject, result: 'ok' })
  }
}

function failed(call: AuditedAttempt, args: readonly unknown[], error: unknown): void {
  const subjects = call.linesOf?.(args, undefined) ?? []
  if (isRefusal(error)) {
    call.audit.refused(error, { ...attemptOf(call), ...refusedSubject(subjects, error) })
    return
  }
  const result = error instanceof RegistryError ? error.code : 'internal'
  for (const subject of isChange(result) ? subjects : subjects.slice(0, 1)) {
    call.audit.record({ ...attemptOf(call), ...subject, result })
  }
}

function attemptOf({ caller, operation }: AuditedAttempt) {
  return Object.assign(attributionOf(caller), { operation })
}

/**
 * Returns the subject of a refusal. If the call has several names, it is the name for which the
 * right is missing.
 */
function refusedSubject(
  subjects: readonly AuditSubject[],
  { details }: RegistryError,
): AuditSubject {
  const { area, may, name, env } = details as Partial<Record<string, string>>
  if (area === undefined) return subjects[0] ?? {}
  const needs = `${area}:${may}`
  if (name === '') return { ...subjects[0], needs }
  const named = subjects.find((subject) => subject.name === name)
  return { ...named, name, env: env ?? named?.env, needs }
}
