/**
 * `rollcall access explain`: says which rule of an access file decides a request.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { Argument, type Command } from 'commander'
import {
  AREAS,
  decodeText,
  DISCOVERY_SERVICE,
  invalidArgument,
  isRegistryError,
  shownName,
  storedName,
  withShownNames,
  type AccessRule,
  type Area,
  type Decision,
  type Need,
} from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { orUnreadable } from '@rollcall/runtime/user-files'
import { registrySettings, wantsJson } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { jsonLine } from '../../io/output.ts'
import type { AccessList, Bearer, ServerModule } from '../../server-module.ts'

interface Flags {
  readonly env?: string
  readonly prefix?: true
  readonly json?: true
}

type Arguments = [file: string, principal: string, may: Need['may'], area: Area, name?: string]

const WITHOUT_NAMES: readonly Area[] = ['metrics', 'operator']

const HELP = `
A JWT is verified with the keys of its issuer, as on a node. To test a rule without contacting the
issuer, give the claims as JSON: '{"issuer": "company", "groups": ["payments"]}'.

Exits with 0 if the request is allowed, and with 1 if it is refused.`

export function addAccessExplain(access: Command, context: CommandContext): void {
  const command = access
    .command('explain')
    .description('say which rule of an access file allows or refuses a request')
    .argument('<file>', 'the access file')
    .argument(
      '<principal>',
      'who makes the request: a principal, @FILE with a JWT, or claims as JSON',
    )
    .addArgument(
      new Argument('<may>', 'the kind of access that the request needs').choices(['read', 'write']),
    )
    .addArgument(
      new Argument('<area>', 'the area of the registry that the request accesses').choices(AREAS),
    )
    .argument('[name]', 'a service, key, namespace, lock or other name; default: all names')
    .option('--env <ENV>', 'the env of a service (env: ROLLCALL_ENV, default: default)')
    .option('--prefix', 'check all names that start with this name, as a prefix delete does')
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .addHelpText('after', HELP)
  command.action(async () => {
    const [path, who, ...asked] = command.processedArgs as Arguments
    const flags = command.opts<Flags>()
    const need = needOf(asked, flags, context)
    const server = await context.loadServer()
    const file = await server.readAccessFile(path)
    const { out } = context.io
    const isJson = flags.json ?? wantsJson(context.env)
    const bearer = await bearerIn(who, { path, file }, server)
    if (bearer && 'refusal' in bearer) {
      context.exitWith(EXIT.failed)
      return out(isJson ? jsonLine({ allowed: false, ...bearer, ...need }) : bearer.refusal)
    }
    const verdicts = (bearer?.principals ?? [who]).map((principal) => ({
      principal,
      ...decide(file, principal, need),
    }))
    const deciding = verdicts.find(({ isAllowed }) => isAllowed) ?? verdicts[0]
    const { isAllowed: allowed = false, principal = null, rule = null } = deciding ?? {}
    if (!allowed) context.exitWith(EXIT.failed)
    if (isJson) {
      const named = bearer && { subject: bearer.subject.id, principals: bearer.principals }
      return out(jsonLine({ allowed, principal, ...named, ...need, rule }))
    }
    if (bearer) out([bearerSentence(bearer), ...bearer.caveats].join(' '))
    const wanted = withShownNames(server.describeNeed(need))
    for (const verdict of verdicts) {
      out(`"${verdict.principal}" ${verdict.isAllowed ? 'may' : 'may not'} ${wanted}.`)
      out(decisionText(verdict, need))
    }
    for (const claims of file.principals.get(who)?.claims ?? [])
      out(`A token with these claims is "${who}": ${server.claimRuleText(claims)}`)
  })
}

function decisionText({ isAllowed, rule }: Decision, { below }: Need): string {
  if (rule) return `This rule of the policy "${rule.policy}" decides: ${ruleText(rule)}`
  if (isAllowed) return 'It is built in, and has all rights.'
  return `No rule of its policies matches${below ? ' all of these names' : ''}.`
}

function needOf(
  [may, area, name]: readonly [Need['may'], Area, (string | undefined)?],
  flags: Flags,
  context: CommandContext,
): Need {
  if (flags.env !== undefined && area !== 'services') {
    context.warn('--env has no effect, since only services have an env.')
  }
  if (WITHOUT_NAMES.includes(area)) {
    if (name === undefined) return { area, may, name: '' }
    throw invalidArgument(`The area ${area} has no names; omit "${name}".`)
  }
  const { env = 'default' } = registrySettings(flags, context.env)
  const text = area === 'services' ? storedName(name ?? '') : (name ?? '')
  return {
    area,
    may,
    name: area === 'namespaces' ? text.replaceAll(/^\/|\/$/g, '') : text,
    ...(area === 'services' && { env }),
    ...((flags.prefix ?? name === undefined) && { below: 'all' }),
  }
}

function decide({ principals }: AccessList, principal: string, need: Need): Decision {
  if (principal === 'root') return { isAllowed: true, rule: undefined }
  const rights = principals.get(principal)?.rights
  // A principal that may read any service may also read the addresses of the nodes.
  const isNodes =
    need.area === 'services' &&
    need.may === 'read' &&
    need.name === DISCOVERY_SERVICE &&
    !need.below
  if (rights)
    return rights.decide(
      isNodes ? { area: 'services', may: 'read', name: '', below: 'some' } : need,
    )
  if (principal === 'anonymous') return { isAllowed: false, rule: undefined }
  const names = [...principals.keys()]
  const known = names.length > 0 && names.length <= 20 ? `; use one of ${names.join(', ')}` : ''
  throw invalidArgument(`The access file has no principal "${principal}"${known}.`)
}

/** Formats a rule as the access file writes it. */
function ruleText({ area, prefix, env, may }: AccessRule): string {
  const quoted = `'${(area === 'services' ? shownName(prefix) : prefix).replaceAll("'", "''")}'`
  const named = WITHOUT_NAMES.includes(area) ? '' : `, prefix: ${quoted}`
  return `{ area: ${area}${named}${env === undefined ? '' : `, env: ${shownName(env)}`}, may: ${may} }`
}

interface ReadFile {
  readonly path: string
  readonly file: AccessList
}

/**
 * Resolves `who` to a bearer if it is `@FILE` with a JWT, or claims as JSON. Returns undefined if
 * `who` is the name of a principal.
 */
async function bearerIn(
  who: string,
  { path, file }: ReadFile,
  server: ServerModule,
): Promise<Bearer | { readonly refusal: string } | undefined> {
  if (who.startsWith('@')) {
    const token = await tokenIn(who.slice(1))
    return await server.bearerOfToken(path, file, token).catch((error: unknown) => {
      if (isRegistryError(error) && error.code === 'unauthenticated')
        return { refusal: error.message }
      throw error
    })
  }
  if (!who.startsWith('{')) return undefined
  const { issuer: name, ...claims } = (tryJson(who) ?? {}) as Record<string, unknown>
  const issuer = file.issuers.find((one) => one.name === name)
  if (issuer) return server.bearerOf(file, issuer.name, { sub: '(any)', ...claims })
  const names = file.issuers.map((one) => one.name).join(', ') || 'none'
  throw invalidArgument(
    `Write the claims as JSON, with "issuer" set to an issuer of the access file, which has ${names}.`,
  )
}

function bearerSentence({ subject: { id, user }, principals }: Bearer): string {
  const who = `The subject "${id}"${user === undefined ? '' : ` (${user})`}`
  if (principals.length === 0) return `${who} matches no principal, so a node refuses it.`
  const names = principals.map((name) => `"${name}"`).join(', ')
  return `${who} has the rights of ${names}.`
}

async function tokenIn(path: string): Promise<string> {
  const bytes = await orUnreadable(path, () => readFile(path))
  return decodeText(bytes, { name: `The token file ${path}` }).trim()
}
