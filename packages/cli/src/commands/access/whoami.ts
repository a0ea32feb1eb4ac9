/**
 * `rollcall whoami`: prints the principal as which a node identifies this client, and the
 * principal's access rules.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  byteText,
  hasCode,
  isRegistryError,
  RegistryError,
  shownName,
  type AccessRule,
  type Identity,
  type LimitUse,
} from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import { registrySettings } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { jsonLine, tableLines, timeText } from '../../io/output.ts'

const HEADINGS = ['AREA', 'PREFIX', 'ENV', 'MAY', 'POLICY']
const OF_LIMITS = ['USED', 'MAX', 'PRINCIPAL']
const UNKNOWN_CERTIFICATE =
  "The node does not identify this client by its certificate. The certificate must be valid, be signed by a CA in the node's --tls-client-ca, and have a name that is in the access file."

export function addWhoami(program: Command, context: CommandContext): void {
  const command = program
    .command('whoami')
    .description(
      'print the principal of this client, how the node identified it, and its access rules',
    )
  setAction(command, context, async ({ client, flags, json, io }: Call) => {
    const { token, tokenFile, clientCert } = registrySettings(flags, context.env)
    const byCertificate = clientCert !== undefined && (token ?? tokenFile) === undefined
    const identity = await client.whoami().catch((error: unknown) => {
      if (byCertificate && hasCode(error, 'unauthenticated')) context.warn(UNKNOWN_CERTIFICATE)
      throw explained(error)
    })
    if (byCertificate && identity.by !== 'certificate') context.warn(UNKNOWN_CERTIFICATE)
    if (json) return io.out(jsonLine(identity))
    if (identity.subject !== undefined) io.out(subjectSentence(identity))
    else if (identity.expiresAt !== undefined)
      io.out(`The token expires at ${timeText(identity.expiresAt)}.`)
    io.out(sentence(identity))
    if (!identity.allRights && identity.rules.length > 0)
      for (const line of tableLines(HEADINGS, identity.rules.map(ruleRow), io)) io.out(line)
    for (const [title, uses] of Object.entries({
      LIMIT: identity.limits,
      SHARE: identity.shares,
    })) {
      if (!uses) continue
      io.out('')
      for (const line of tableLines([title, ...OF_LIMITS], uses.map(limitRow), io)) io.out(line)
    }
  })
}

function subjectSentence({ subject, user }: Identity): string {
  return `The token is for the subject "${subject}"${user === undefined ? '' : ` (${user})`}.`
}

function sentence(identity: Identity): string {
  const { principal, principals = [principal], by, address, allRights, rules } = identity
  const how = by === 'nothing' ? 'without credentials' : `identified by its ${by}`
  const from = address === null ? '' : `, from ${address}`
  const limited = rules.length === 0 ? 'It has no rights.' : 'Its rules:'
  return `This client is "${principals.join('" and "')}", ${how}${from}. ${allRights ? 'It has all rights.' : limited}`
}

function ruleRow({ area, prefix, env, may, policy }: AccessRule): string[] {
  if (area !== 'services') return [area, prefix || '(all)', '-', may, policy]
  return [area, shownName(prefix) || '(all)', shownName(env ?? '(all)'), may, policy]
}

function limitRow({ limit, used, max, principal }: LimitUse): string[] {
  const text = limit.endsWith('Bytes') ? byteText : String
  return [limit, used === undefined ? '(counting)' : text(used), text(max), principal]
}

/** Adds the address of this client to a refusal, to show why no network of the access file matches. */
function explained(error: unknown): unknown {
  if (!isRegistryError(error)) return error
  const { code, details } = error
  const { address } = details
  if (code === 'route_not_found') {
    const message = 'The node is older than this command, and has no principals; update it.'
    return new RegistryError('unavailable', message, { cause: error })
  }
  if (typeof address !== 'string') return error
  const message = `${error.message} The node sees this client at ${address}.`
  return new RegistryError(code, message, { details, cause: error })
}
