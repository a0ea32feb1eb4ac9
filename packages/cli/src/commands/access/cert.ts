/**
 * `rollcall cert`: renews and issues certificates in the folder of `rollcall init`. It needs no node.
 *
 * @module
 */

import { X509Certificate } from 'node:crypto'
import type { Command } from 'commander'
import { invalidArgument, shellWord } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { printerOf } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { checkDuration, durationOption } from '../../options/durations.ts'
import type { CertificateAndKey } from '../../server-module.ts'
import { parseNames } from '../../set-up/node-list.ts'
import {
  AUTHORITY_KEY,
  NODE_CERT,
  NODE_KEY,
  SetUpFolder,
  TRUSTED,
} from '../../set-up/set-up-folder.ts'

interface Flags {
  readonly valid?: number
  readonly add?: readonly string[]
  readonly remove?: readonly string[]
  readonly json?: true
}

/** What a command prints: `lines` for people, and the other fields as JSON. */
interface Done {
  readonly lines: readonly string[]
  readonly [field: string]: unknown
}

interface Job {
  readonly folder: SetUpFolder
  readonly flags: Flags
  readonly context: CommandContext
  readonly name: string
}

const DAY_MS = 86_400_000
export const CERTIFICATE_MS = 365 * DAY_MS
export const AUTHORITY_MS = 3_650 * DAY_MS
const CLIENT_NAME = /^(?:[a-z\d][\w.-]{0,200}|[a-z][a-z\d+.-]*:\/\/[\w./~%-]{1,200})$/i

export function addCert(program: Command, context: CommandContext): void {
  const cert = program
    .command('cert')
    .description(
      'renew and issue certificates in the folder that "rollcall init" wrote; needs no running node',
    )
  const add = (command: Command, act: (job: Job) => Promise<Done>): Command =>
    command
      .argument('[dir]', 'the folder that "rollcall init" wrote; default: the working directory')
      .option('--json', 'print JSON (env: ROLLCALL_JSON)')
      .action(async () => {
        const args = command.processedArgs as (string | undefined)[]
        const flags = command.opts<Flags>()
        const folder = new SetUpFolder(args.at(-1) ?? '.')
        const { lines, ...fields } = await act({ folder, flags, context, name: args[0] ?? '' })
        printerOf(flags, context)(fields, () => lines)
      })
  const lasting = (name: string): Command =>
    cert
      .command(name)
      .addOption(durationOption('--valid', 'how long the certificate is valid; default: 365d'))

  add(lasting('renew'), renew)
    .description('replace the certificate and key of the nodes; the certificate keeps its names')
    .option('--add <NAME,…>', 'host names and IP addresses to add to the certificate', (text) =>
      parseNames(text, '--add'),
    )
    .option(
      '--remove <NAME,…>',
      'names to remove from the certificate, once no client uses them',
      (text) => parseNames(text, '--remove'),
    )
  add(
    lasting('issue').argument(
      '<name>',
      'the name of the client in the access file: a host name or a URI',
    ),
    issue,
  ).description('create or renew the certificate and key of a client')
  const authority = cert
    .command('authority')
    .description('replace the certificate authority (CA) in two steps')
  add(authority.command('add'), addAuthority).description(
    'create a new CA that signs from now on, and trust both the old and the new CA',
  )
  add(authority.command('retire'), retireAuthorities).description(
    'stop trusting all CAs except the newest',
  )
}

async function renew(job: Job): Promise<Done> {
  const {
    folder,
    flags: { add = [], remove = [] },
  } = job
  const [old] = await folder.certificates(NODE_CERT)
  const before = (await job.context.loadServer()).certifiedHostsOf(old)
  const unknown = remove.find((name) => !before.includes(name))
  if (unknown !== undefined) {
    throw invalidArgument(
      `The certificate lacks "${unknown}" already; its names are ${before.join(', ')}.`,
    )
  }
  const names = [...new Set([...before, ...add])].filter((name) => !remove.includes(name))
  if (names.length === 0)
    throw invalidArgument('The certificate would have no name; give one with --add.')
  const { cert, key, expires } = await signed(job, 'serverAuth', names)
  await folder.replace({ [NODE_KEY]: key, [NODE_CERT]: cert })
  const lines = [
    `The certificate for ${names.join(', ')} is valid until ${expires}.`,
    `Install ${shellWord(folder.shown(NODE_CERT))} and ${shellWord(folder.shown(NODE_KEY))} on each node. They need no restart.`,
  ]
  return { lines, names, expires }
}

async function issue(job: Job): Promise<Done> {
  const { folder, name } = job
  if (!CLIENT_NAME.test(name)) {
    throw invalidArgument(
      `The name must be like payments.example.org or spiffe://example.org/payments, not "${name}".`,
    )
  }
  const { cert, key, expires } = await signed(job, 'clientAuth', [name])
  const start = `clients/${name.replaceAll(/[^\w.-]+/g, '_')}`
  await folder.replace({ [`${start}.key`]: key, [`${start}.crt`]: cert })
  const certFile = folder.shown(`${start}.crt`)
  const keyFile = folder.shown(`${start}.key`)
  const lines = [
    `The certificate for ${name} is valid until ${expires}. The client needs:`,
    `  ROLLCALL_CLIENT_CERT=${shellWord(certFile)}`,
    `  ROLLCALL_CLIENT_KEY=${shellWord(keyFile)}`,
    `Add this to its principal in the access file: certificate: ${name}`,
  ]
  return { lines, name, cert: certFile, key: keyFile, expires }
}

async function addAuthority({ folder, context }: Job): Promise<Done> {
  const trusted = await folder.certificates(TRUSTED[0])
  // If `ca.key` is not the key of this folder's CA, it may be the only copy of some other key. So
  // the command fails instead of overwriting it.
  const signing = folder.has(AUTHORITY_KEY) ? await folder.authority() : undefined
  const [served] = await folder.certificates(NODE_CERT)
  if (signing && trusted.length > 1 && !served.verify(signing.certificate.publicKey)) {
    throw invalidArgument(
      'A new CA exists already. Give all clients the new ca.crt, and continue with "rollcall cert renew".',
    )
  }
  const server = await context.loadServer()
  const { cert, key } = await server.createAuthority({
    nowMs: systemClock.wallMs(),
    forMs: AUTHORITY_MS,
  })
  // Trust the new CA before replacing the key. If the command is interrupted in between, the key in
  // the folder still belongs to a trusted CA.
  await folder.trust([cert, ...trusted])
  await folder.replace({ [AUTHORITY_KEY]: key })
  const dir = shellWord(folder.shown(''))
  const lines = [
    `${shellWord(folder.shown(TRUSTED[0]))} now has the new and the old CA. Next:`,
    '1. Install it on each node, and give it to the agents, to Prometheus and to all other clients.',
    `2. Only then run "rollcall cert renew ${dir}", and "rollcall cert issue" for each client with a certificate. Install these files.`,
    `3. Run "rollcall cert authority retire ${dir}", and install ca.crt everywhere again.`,
  ]
  return { lines, authorities: trusted.length + 1 }
}

async function retireAuthorities({ folder }: Job): Promise<Done> {
  const { certificate } = await folder.authority()
  const [served] = await folder.certificates(NODE_CERT)
  if (!served.verify(certificate.publicKey)) {
    throw invalidArgument(
      'The certificate of the nodes is still from the old CA; first run "rollcall cert renew", and install its files.',
    )
  }
  await folder.trust([certificate])
  const line = `${shellWord(folder.shown(TRUSTED[0]))} has only the newest CA. Install it on each node, and give it to all clients.`
  return { lines: [line], authorities: 1 }
}

async function signed(
  { folder, context, flags: { valid: forMs = CERTIFICATE_MS } }: Job,
  use: 'serverAuth' | 'clientAuth',
  names: readonly string[],
): Promise<CertificateAndKey & { readonly expires: string }> {
  checkDuration('--valid', forMs, [60_000, AUTHORITY_MS])
  const authority = await folder.authority()
  const nowMs = systemClock.wallMs()
  const leftMs = Date.parse(authority.certificate.validTo) - nowMs
  const replace = 'replace it with "rollcall cert authority add"'
  if (leftMs <= 0) throw invalidArgument(`The CA has expired; ${replace}.`)
  if (leftMs < forMs)
    context.warn(`The certificate expires early, together with its CA; ${replace}.`)
  const issued = await (
    await context.loadServer()
  ).issueWith(authority, { use, names, nowMs, forMs })
  return {
    ...issued,
    expires: new Date(new X509Certificate(issued.cert).validTo).toISOString().slice(0, 10),
  }
}
