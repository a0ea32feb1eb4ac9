/**
 * `rollcall access`: generates and lists tokens, and checks and explains an access file.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  durationMsOf,
  invalidArgument,
  isName,
  isRegistryError,
  tokenDateMsOf,
  tokenDateText,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { printerOf, wantsJson } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { jsonLine } from '../../io/output.ts'
import type { AccessList, Principal } from '../../server-module.ts'
import { newClusterSecret, newToken } from '../../set-up/secrets.ts'
import { addAccessExplain } from './access-explain.ts'
import { addAccessTokens } from './access-tokens.ts'

interface Flags {
  readonly json?: true
  readonly policy?: string
  readonly name?: string
  readonly expires?: string
}

const WITHOUT_TOKENS = ['root', 'node', 'anonymous']

/** Expiry dates must be earlier than this, because the access file has four digits for the year. */
const DATE_MAX_MS = Date.UTC(10_000, 0)

const TOKEN_HELP = `
The token is printed to standard output, and its entry for the access file to standard error. The
entry contains only the hash of the token, so the token cannot be shown again.`

const CHECK_HELP = `
Exits with 1 if a node would reject the file. Hints do not change the exit code.`

export function addAccess(program: Command, context: CommandContext): void {
  const access = program
    .command('access')
    .description('create and list tokens, and check and explain an access file')
  addToken(access, context)
  addAccessTokens(access, context)
  addSecret(access, context)
  addCheck(access, context)
  addAccessExplain(access, context)
}

function addToken(access: Command, context: CommandContext): void {
  access
    .command('token')
    .description('generate a random token, and print it with its entry for the access file')
    .argument('<principal>', 'who gets the token, such as a team')
    .option(
      '--policy <NAME,…>',
      'the policies in the entry; default: the policy with the same name as the principal',
    )
    .option('--name <NAME>', 'the name of the token in the audit log and in lists')
    .option(
      '--expires <WHEN>',
      'when the token expires: a date (at 00:00 UTC), a time with its time zone, or a duration such as 90d',
    )
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .addHelpText('after', TOKEN_HELP)
    .action(async (principal: string, flags: Flags) => {
      const { io, env } = context
      if (WITHOUT_TOKENS.includes(principal)) {
        throw invalidArgument(`The principal "${principal}" is built in; choose another name.`)
      }
      const policies = (flags.policy ?? principal).split(',').map((name) => name.trim())
      const [name, ...listed] = [principal, ...policies].map(yamlName)
      const token = newToken()
      const hash = (await context.loadServer()).hashToken(token)
      const entry = `${name}: { tokens: [${itemOf(hash, flags)}], policies: [${listed.join(', ')}] }`
      if (flags.json ?? wantsJson(env)) return io.out(jsonLine({ principal, token, hash, entry }))
      io.out(token)
      const part = (flags.name ?? flags.expires) === undefined ? 'the hash' : 'its token'
      io.err(`Add this line below "principals:" in the access file, or ${part} to its entry:`)
      io.err(`  ${entry}`)
    })
}

/** Returns the token as an item of `tokens`. */
function itemOf(hash: string, { name, expires }: Flags): string {
  const details = [
    ...(name === undefined ? [] : [`name: ${yamlName(name)}`]),
    ...(expires === undefined ? [] : [`expires: ${dateOf(expires)}`]),
  ]
  return details.length === 0 ? `'${hash}'` : `{ hash: '${hash}', ${details.join(', ')} }`
}

function dateOf(text: string): string {
  const nowMs = systemClock.wallMs()
  // A number without a unit would be milliseconds, which is too short for a token.
  const inMs = /\D$/.test(text) ? durationMsOf(text) : undefined
  const atMs = inMs === undefined ? tokenDateMsOf(text) : nowMs + inMs
  if (atMs === undefined || atMs >= DATE_MAX_MS) {
    throw invalidArgument(
      `--expires must be a day such as 2027-06-30, a time such as 2027-06-30T18:00:00Z, or a duration such as 90d, not "${text}".`,
    )
  }
  if (atMs <= nowMs) throw invalidArgument(`--expires must be in the future, not "${text}".`)
  return tokenDateText(atMs)
}

function addSecret(access: Command, context: CommandContext): void {
  access
    .command('secret')
    .description('generate a random secret for the nodes of a cluster')
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .action((flags: Flags) => {
      const secret = newClusterSecret()
      printerOf(flags, context)({ secret }, secret)
    })
}

function yamlName(name: string): string {
  if (isName(name)) return /^\w[\w./-]*$/.test(name) ? name : `'${name}'`
  throw invalidArgument(`"${name}" is not a valid name; use 1 to 128 of A-Z a-z 0-9 . _ - : /`)
}

function addCheck(access: Command, context: CommandContext): void {
  access
    .command('check')
    .description('check an access file, and print its problems with their lines')
    .argument('<file>', 'the access file')
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .addHelpText('after', CHECK_HELP)
    .action(async (file: string, flags: Flags) => {
      const { out } = context.io
      const { problems, hints } = await findingsIn(file, context)
      const valid = problems.length === 0
      if (!valid) context.exitWith(EXIT.failed)
      if (flags.json ?? wantsJson(context.env)) return out(jsonLine({ valid, problems, hints }))
      for (const line of [...problems, ...hints.map((hint) => `Hint: ${hint}`)]) out(line)
      out(valid ? `${file} is valid.` : `A node would reject ${file}.`)
    })
}

async function findingsIn(
  file: string,
  { loadServer }: CommandContext,
): Promise<{ readonly problems: readonly string[]; readonly hints: readonly string[] }> {
  const server = await loadServer()
  try {
    return { problems: [], hints: hintsOf(await server.readAccessFile(file)) }
  } catch (error) {
    const problems = isRegistryError(error) && error.details['problems']
    if (!Array.isArray(problems)) throw error
    return { problems: problems.map(String), hints: [] }
  }
}

/** Finds entries of a valid access file that are probably mistakes. */
function hintsOf({ principals, issuers, unusedPolicies }: AccessList): readonly string[] {
  const used = new Set(
    [...principals.values()].flatMap(({ claims }) => claims.map(({ issuer }) => issuer)),
  )
  return [
    ...[...principals.values()].flatMap(hintsFor),
    ...unusedPolicies.map((name) => `No principal has the policy "${name}".`),
    ...issuers
      .filter(({ name }) => !used.has(name))
      .map(({ name }) => `No principal has "claims" of the issuer "${name}".`),
  ]
}

function hintsFor({ name, tokens, certificates, networks, claims, rights }: Principal): string[] {
  const isAnonymous = name === 'anonymous'
  const isForAll = isAnonymous || networks.some((network) => network.endsWith('/0'))
  return [
    !isAnonymous &&
      tokens.length + certificates.length + networks.length + claims.length === 0 &&
      `No caller can authenticate as "${name}"; give it "tokens", "certificate" or "networks".`,
    !isAnonymous && rights.isNone && `"${name}" may do nothing; give it "policies".`,
    isForAll &&
      rights.rules.some(({ may }) => may === 'write') &&
      `Every caller that reaches a node can write as "${name}", without credentials.`,
    ...claims.map(
      (rule) =>
        rule.claims.length === 0 &&
        `Everyone who gets a token from the issuer "${rule.issuer}" is "${name}"; add a claim, such as "groups" or "sub".`,
    ),
  ].filter((hint) => hint !== false)
}
