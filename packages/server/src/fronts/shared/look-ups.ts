import { HEADERS } from '@rollcall/protocol'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import type { LookUps, ReadingProtocol } from '../../operations/index.ts'

/** Returns the place to note what a request reads. Clients of every protocol can name their service. */
export function lookUpsOf(
  { operations, headers }: Pick<PlainRequest, 'operations' | 'headers'>,
  protocol: ReadingProtocol,
): LookUps {
  const claim = headers[HEADERS.consumer]
  return operations.lookUps(protocol, typeof claim === 'string' ? claim : undefined)
}
