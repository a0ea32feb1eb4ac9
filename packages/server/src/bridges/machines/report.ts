/**
 * What an agent that cannot register itself, such as lodastack's, reports about its machine.
 *
 * @module
 */

export interface Report {
  readonly oldHostname: string
  readonly newHostname: string
  readonly oldIps: readonly string[]
  readonly newIps: readonly string[]
  readonly sn: string
  /** Whether the agent marks the report as a change of hostname or addresses. */
  readonly isUpdate: boolean
  /** Whether the sender reports for a machine that it has read from the catalog, also after its removal. */
  readonly isProxy: boolean
  /** Fields about the agent itself, which become metadata of the instance. */
  readonly agent: Readonly<Record<string, string>>
}

/** Whether the properties of a machine are compatible with a serial number. */
export function isSameMachine(
  { sn: known = '' }: Readonly<Record<string, string>>,
  sn: string,
): boolean {
  return known === '' || sn === '' || known === sn
}
