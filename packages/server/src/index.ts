/**
 * The registry node, for programs that start one: the command line, tests, benchmarks.
 *
 * @module
 */

export { loadConfig, type Config } from './config/index.ts'
export { readAccessFile } from './node/access/access.ts'
export { bearerOfToken } from './node/issuers/without-node.ts'
export {
  bearerOf,
  claimRuleText,
  createAuthority,
  certifiedHostsOf,
  issueWith,
  describeNeed,
  hashToken,
  type AccessList,
  type Need,
  type Authority,
  type Bearer,
  type CertificateAndKey,
  type Principal,
} from './security/index.ts'
export { RegistryNode } from './node/node.ts'
export type { NodeOptions } from './node/node-options.ts'
export {
  checkConfig,
  detachCopy,
  printConfig,
  runServer,
  serverOptions,
  type CommandSources,
  type RunServerOptions,
  type ServerOption,
} from './run-server.ts'
