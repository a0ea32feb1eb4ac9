import type { Commit, Operation } from '../../catalog/engine.ts'

/**
 * How many bytes a commit may put alongside its deletes and still count as freeing, for example for
 * the record of an idempotent request.
 */
const PUT_MAX_BYTES = 4_096

/** Whether a commit deletes keys, or only reads. Such commits are also possible on a full disk. */
export function isFreeing({ then, otherwise = [] }: Commit): boolean {
  return [then, otherwise].every(isFreeingBranch)
}

function isFreeingBranch(operations: readonly Operation[]): boolean {
  let putBytes = 0
  let isDeleting = false
  for (const operation of operations) {
    if (operation.kind === 'put') putBytes += operation.key.length + operation.value.byteLength
    else if (operation.kind !== 'get') isDeleting = true
  }
  return putBytes === 0 || (isDeleting && putBytes <= PUT_MAX_BYTES)
}
