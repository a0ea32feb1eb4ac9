/**
 * `rollcall init`: writes all files of a cluster with TLS and rights. It needs no node.
 *
 * @module
 */

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { Command } from 'commander'
import { decodePem, shellWord } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { orUnreadable } from '@rollcall/runtime/user-files'
import { printerOf } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import type { ServerModule } from '../../server-module.ts'
import { clusterFiles, type Files } from '../../set-up/cluster-files.ts'
import { parseNames, parseNodes, type NodeList } from '../../set-up/node-list.ts'
import { installedPageUrl, shipped } from '../../set-up/package-files.ts'
import { newClusterSecret, newToken } from '../../set-up/secrets.ts'
import {
  AUTHORITY_KEY,
  certificatesIn,
  NODE_CERT,
  NODE_KEY,
  SetUpFolder,
  TRUSTED,
} from '../../set-up/set-up-folder.ts'
import { AUTHORITY_MS, CERTIFICATE_MS } from '../access/cert.ts'

interface InitFlags {
  readonly nodes: NodeList
  readonly names?: readonly string[]
  readonly authority?: string
  readonly json?: true
}

const GUIDE = '/ui/manual/docs/operate/production.html'

const HELP = `
Only you can read the new files, and no existing file is overwritten. If all nodes have loopback
addresses, the command sets up a trial cluster, which keeps its data in the same folder. The command
then prints the next steps, and a link to the installed copy of the production guide.`

export function addInit(program: Command, context: CommandContext): void {
  program
    .command('init')
    .description('write the certificates, secrets and configuration of a new cluster')
    .argument('<dir>', 'the folder for the files')
    .requiredOption(
      '--nodes <HOST[:PORT],…>',
      'the addresses at which clients and other nodes reach the nodes; default port: 7070',
      parseNodes,
    )
    .option(
      '--names <NAME,…>',
      'additional host names and IP addresses for the certificate, such as the name of a load balancer',
      (text) => parseNames(text, '--names'),
    )
    .option(
      '--authority <FILE>',
      "trust the CA certificate in this file, such as your company's, and create neither a CA nor a node certificate",
    )
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .addHelpText('after', HELP)
    .action(async (dir: string, flags: InitFlags) => {
      const folder = new SetUpFolder(dir)
      const { nodes } = flags.nodes
      const names = [
        ...new Set([...nodes.map(({ host }) => host), ...(flags.names ?? []), 'localhost']),
      ]
      const files = await filesOf(await context.loadServer(), folder, { ...flags, names })
      await folder.create(files)
      if (nodes.length % 2 === 0) {
        context.warn(
          `${nodes.length} nodes survive no more failures than ${nodes.length - 1}; use three or five.`,
        )
      }
      const paths = Object.keys(files).sort()
      printerOf(flags, context)({ folder: folder.path, files: paths, names }, () =>
        nextSteps(folder, { ...flags, names }),
      )
    })
}

type NamedFlags = InitFlags & { readonly names: readonly string[] }

async function filesOf(
  server: ServerModule,
  folder: SetUpFolder,
  wanted: NamedFlags,
): Promise<Files> {
  const token = (): { token: string; hash: string } => {
    const text = newToken()
    return { token: text, hash: server.hashToken(text) }
  }
  const texts = clusterFiles({
    ...wanted.nodes,
    folder: folder.path,
    clusterSecret: newClusterSecret(),
    tokens: { admin: token(), agents: token(), prometheus: token() },
    hasOwnAuthority: wanted.authority === undefined,
    shipped,
  })
  const trusting = (cert: string): Files => Object.fromEntries(TRUSTED.map((name) => [name, cert]))
  if (wanted.authority !== undefined)
    return { ...texts, ...trusting(await readAuthority(wanted.authority)) }
  const nowMs = systemClock.wallMs()
  const ca = await server.createAuthority({ nowMs, forMs: AUTHORITY_MS })
  const authority = { certificate: new X509Certificate(ca.cert), key: createPrivateKey(ca.key) }
  const { cert, key } = await server.issueWith(authority, {
    use: 'serverAuth',
    names: wanted.names,
    nowMs,
    forMs: CERTIFICATE_MS,
  })
  return {
    [AUTHORITY_KEY]: ca.key,
    ...texts,
    ...trusting(ca.cert),
    [NODE_CERT]: cert,
    [NODE_KEY]: key,
  }
}

/**
 * Reads the file of `--authority`. Returns only its certificates and never a key, since every
 * client gets a copy.
 */
async function readAuthority(path: string): Promise<string> {
  const bytes = await orUnreadable(path, () => readFile(path))
  return certificatesIn(decodePem(bytes, path), path).join('')
}

function nextSteps(
  folder: SetUpFolder,
  { nodes: { nodes, isTrial }, names, authority }: NamedFlags,
): string[] {
  const file = (name: string): string => shellWord(folder.shown(name))
  // A shell looks for a file without a slash in the PATH.
  const sourced = (name: string): string => shellWord(folder.shown(name).replace(/^[^/]*$/, './$&'))
  const certify = `Ask your CA for a certificate for ${names.join(', ')}, and save it as ${file(NODE_CERT)} and ${file(NODE_KEY)}.`
  const start = isTrial
    ? [
        'Start each node in a separate terminal:',
        ...nodes.map((_, at) => `rollcall server --config ${file(`node${at + 1}.yaml`)}`),
      ]
    : [
        `Copy ${file('config')} and ${file('rollcall.env')} to ${nodes.map(({ host }) => host).join(', ')}, and start the nodes (step 3 of the guide).`,
      ]
  const agents = isTrial
    ? ['Start an agent:', `(set -a; . ${file('agent/agent.env')}; exec rollcall agent)`]
    : [
        `Copy ${file('agent')} to the machines of agents, and ${file('prometheus')} to Prometheus (steps 5 and 6 of the guide).`,
      ]
  const steps = [
    ...(authority === undefined ? [] : [[certify]]),
    start,
    ['Check the cluster:', `. ${sourced('admin.env')}`, 'rollcall doctor'],
    agents,
    [
      `Keep ${file('')} in your secret store: no backup contains it.${authority === undefined ? ` The certificate lasts a year; "rollcall cert renew ${file('')}" renews it.` : ''}`,
    ],
  ]
  const lines = steps.flatMap(([title, ...commands], at) => [
    `${at + 1}. ${title}`,
    ...commands.map((command) => `     ${command}`),
  ])
  return [
    `Wrote the files of the cluster to ${file('')}. Next:`,
    ...lines,
    '',
    'The guide "Set up a production cluster" has the details. Open it in a browser:',
    `  ${installedPageUrl(GUIDE)}`,
    `Each running node also serves it at ${GUIDE}.`,
  ]
}
