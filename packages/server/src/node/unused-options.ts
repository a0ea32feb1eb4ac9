/**
 * Finds options of a node that have no effect because of its other options.
 *
 * @module
 */

import { isLoopback } from '@rollcall/protocol'
import { isDeepStrictEqual } from 'node:util'
import { FIELDS, type Config, type LoadedConfig } from '../config/index.ts'
import { hostOfAddress, reachableHostOf, usesTls } from '../security/index.ts'

/** Returns why an option has no effect, or undefined if it has one. */
type Rule = (config: Config) => string | undefined

const WITHOUT_ETCD = 'it applies only to the etcd of --etcd'

const forHttps: Rule = ({ etcd }) => {
  if (etcd.some((url) => url.startsWith('https:'))) return undefined
  return etcd.length === 0 ? WITHOUT_ETCD : 'no address of --etcd starts with https:'
}

const forMember: Rule = ({ raft }) =>
  raft === undefined ? 'only a node with --raft runs etcd' : undefined

const forBackups: Rule = ({ backupDir }) =>
  backupDir === undefined ? 'it needs --backup-dir' : undefined

const forDns: Rule = ({ dns }) => (dns === undefined ? 'it needs --dns' : undefined)

type Key = keyof Config | `sentinel.${keyof Config['sentinel']}`

const RULES: Readonly<Partial<Record<Key, Rule>>> = {
  engine: (config) => (usesEtcd(config) ? 'the catalog is stored in etcd' : undefined),
  etcdBin: forMember,
  etcdQuotaBytes: forMember,
  etcdPrefix: (config) => (usesEtcd(config) ? undefined : 'it needs --etcd, --raft or --join'),
  etcdUser: ({ etcd }) => (etcd.length === 0 ? WITHOUT_ETCD : undefined),
  etcdCa: forHttps,
  etcdCert: forHttps,
  etcdKey: forHttps,
  backupEvery: forBackups,
  backupKeep: forBackups,
  dnsDomain: forDns,
  dnsTtl: forDns,
  dnsRate: forDns,
  dnsAnswers: forDns,
  dnsResolver: forDns,
  'sentinel.queryHeaders': ({ sentinel }) =>
    sentinel.queryUrl === undefined ? 'it needs --sentinel-query' : undefined,
  'sentinel.queryCa': ({ sentinel }) =>
    sentinel.queryUrl?.startsWith('https:') ? undefined : 'it needs --sentinel-query with https:',
  tlsClientCa: ({ access }) =>
    access === undefined ? 'only the file of --access gives rights to certificates' : undefined,
  tlsAllowPlain: ({ tlsAllowPlain, tlsCert }) =>
    tlsAllowPlain && tlsCert === undefined ? 'it needs --tls-cert' : undefined,
  insecure: (config) => {
    const { insecure, http, raft, token, dns } = config
    const isMemberOpen = raft !== undefined && !isLoopback(hostOfAddress(raft)) && !usesTls(config)
    const isDnsOpen =
      dns !== undefined && !isLoopback(hostOfAddress(dns)) && config.access === undefined
    if (!insecure || isMemberOpen || isDnsOpen) return undefined
    if (token !== undefined) return 'the node has a token, which clients still need'
    if (config.access !== undefined) return 'the access file still decides what clients may do'
    return reachableHostOf(config) === undefined
      ? `other machines cannot reach ${http.host}; set --http`
      : undefined
  },
}

/**
 * Returns a sentence for each ineffective option on the command line or in the configuration file.
 * Environment variables are ignored, because they are often set for nodes of several kinds. So are
 * values in the file that repeat the default, as the output of `config print` does.
 */
export function unusedOptions({ config, origins }: LoadedConfig): readonly string[] {
  return FIELDS.flatMap(({ key, flagName = key, defaultValue }) => {
    const name = key as keyof Config
    const isInFile = origins[key] === 'file' && !isDeepStrictEqual(config[name], defaultValue)
    const reason = isInFile || origins[key] === 'flag' ? RULES[name]?.(config) : undefined
    const label = isInFile ? `${key} in the configuration file` : flagName
    return reason === undefined ? [] : [`${label} has no effect: ${reason}.`]
  })
}

function usesEtcd({ etcd, raft, join }: Config): boolean {
  return etcd.length > 0 || raft !== undefined || join.length > 0
}
