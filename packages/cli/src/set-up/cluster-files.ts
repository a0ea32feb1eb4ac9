/**
 * The text files that `rollcall init` writes, by their paths in its folder. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { join } from 'node:path'
import { shellWord } from '@rollcall/protocol'
import {
  addressOf,
  nacosAddressOf,
  raftAddressOf,
  type NodeList,
  type NodePlace,
} from './node-list.ts'

export interface ClusterPlan extends NodeList {
  /** An absolute path. */
  readonly folder: string
  readonly clusterSecret: string
  readonly tokens: Readonly<Record<'admin' | 'agents' | 'prometheus', Token>>
  /**
   * Whether the CA issues certificates only for this cluster. Only then can its certificates safely
   * identify clients.
   */
  readonly hasOwnAuthority: boolean
  /** Returns a file of `deploy/`. */
  readonly shipped: (path: string) => string
}

interface Token {
  readonly token: string
  readonly hash: string
}

type Settings = Readonly<Record<string, string | undefined>>

export type Files = Readonly<Record<string, string>>

/**
 * This setting is not in the shipped configuration, because that file also goes to nodes of
 * releases that reject it.
 */
const SITES = `
# With linked zones, clients get the instances of another site only while their own has no usable one.
sites: own-first
`

export function clusterFiles(plan: ClusterPlan): Files {
  const { folder, tokens, nodes, isTrial, shipped } = plan
  const servers = nodes.map((node) => `https://${addressOf(node)}`).join(',')
  const ofAgent = isTrial ? join(folder, 'agent') : '/etc/rollcall'
  const variables = (ca: string, token: string): string[] => [
    `ROLLCALL_SERVER=${shellWord(servers)}\n`,
    `ROLLCALL_CA=${shellWord(ca)}\n`,
    `ROLLCALL_TOKEN_FILE=${shellWord(token)}\n`,
  ]
  const ofAdmin = variables(join(folder, 'config/ca.crt'), join(folder, 'admin.token'))
  return {
    'admin.env': ofAdmin.map((line) => `export ${line}`).join(''),
    'admin.token': `${tokens.admin.token}\n`,
    'config/access.yaml': accessFile(tokens),
    ...(isTrial ? trialNodes(plan) : machineNodes(plan)),
    'agent/agent.env': variables(`${ofAgent}/ca.crt`, `${ofAgent}/agent.token`).join(''),
    'agent/agent.token': `${tokens.agents.token}\n`,
    'prometheus/token': `${tokens.prometheus.token}\n`,
    'prometheus/alerts.yaml': shipped('prometheus/alerts.yaml'),
    'prometheus/scrape.yaml': shipped('prometheus/scrape.yaml')
      .replaceAll(/targets: \[.*\]/g, `targets: ${JSON.stringify(nodes.map(addressOf))}`)
      .replaceAll(/\/etc\/prometheus\/rollcall\/(\S+)/g, (path, name: string) =>
        isTrial ? JSON.stringify(join(folder, 'prometheus', name)) : path,
      ),
  }
}

function machineNodes(plan: ClusterPlan): Files {
  const { nodes, clusterSecret } = plan
  const host = nodes.some((node) => isIP(node.host) === 6) ? '::' : '0.0.0.0'
  return {
    'config/rollcall.yaml': configuration(plan, addressesOf({ ...nodes[0], host })),
    'rollcall.env': `ROLLCALL_JOIN=${nodes.map(addressOf).join(',')}\nROLLCALL_CLUSTER_SECRET=${clusterSecret}\n`,
  }
}

/**
 * Returns the files of a trial cluster. Each node gets a complete configuration file, and keeps its
 * data in the folder.
 */
function trialNodes(plan: ClusterPlan): Files {
  const { folder, nodes, clusterSecret } = plan
  const files = nodes.map((node, at): [string, string] => {
    const id = `node${at + 1}`
    const text = configuration(plan, {
      ...addressesOf(node),
      data: join(folder, id, 'data'),
      backupDir: join(folder, id, 'backups'),
    })
      .replace(/^(?:#.*\n)+/, '')
      .replaceAll(/\/etc\/rollcall\/(\S+)/g, (_path, name: string) =>
        JSON.stringify(join(folder, 'config', name)),
      )
    const list = JSON.stringify(nodes.map(addressOf))
    return [`${id}.yaml`, `id: ${id}\njoin: ${list}\nclusterSecret: '${clusterSecret}'\n${text}`]
  })
  return Object.fromEntries(files)
}

function addressesOf(node: NodePlace): Settings {
  return { http: addressOf(node), raft: raftAddressOf(node), nacosGrpc: nacosAddressOf(node) }
}

/**
 * Returns the shipped configuration with the given settings replaced. A setting that is commented
 * out stays commented out.
 */
function configuration(plan: ClusterPlan, settings: Settings): string {
  const setting = /^(?:# )?(\w+): (.*)$/gm
  const text = plan
    .shipped('rollcall.yaml')
    .replaceAll(setting, (line, name: string, old: string) => {
      const value = settings[name]
      if (value === undefined) return line
      return (
        line.slice(0, -old.length) + (/^[\w/.:-]+$/.test(value) ? value : JSON.stringify(value))
      )
    })
  return (plan.hasOwnAuthority ? text.replace(/^# (?=tlsClientCa:)/m, '') : text) + SITES
}

function accessFile({ admin, agents, prometheus }: ClusterPlan['tokens']): string {
  return `# Who may do what. Give all nodes the same file; they need no restart.
# "rollcall access token NAME" makes a token and its entry, and "rollcall access check" checks the file.
principals:
  admin: { tokens: ['${admin.hash}'], policies: [operator] }
  agents: { tokens: ['${agents.hash}'], policies: [agent] }
  prometheus: { tokens: ['${prometheus.hash}'], policies: [scrape] }
  # A team, known by a token or by a certificate of "rollcall cert issue payments.example.org":
  # payments: { tokens: [], certificate: payments.example.org, policies: [payments] }
  # DNS queries and old clients carry no token, and are known by their network:
  # office: { networks: [10.0.0.0/8], policies: [look-up] }
policies:
  scrape:
    - { area: metrics, may: read }
    - { area: services, prefix: '', may: read }
  # payments:
  #   - { area: services, prefix: pay-, may: write }
  #   - { area: services, prefix: '', may: read }
  #   - { area: keys, prefix: config/payments/, may: write }
  #   - { area: coordination, prefix: pay-, may: write }
  # look-up:
  #   - { area: services, prefix: '', may: read }
`
}
