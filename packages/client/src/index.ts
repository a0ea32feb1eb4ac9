/**
 * The Rollcall SDK. `connect` registers services and finds others; `RollcallClient` has all calls of
 * the registry. `docs/reference/sdk.md` describes both.
 *
 * ```ts
 * const registry = connect()
 * await registry.register('orders', { port: 8080 })
 * const { address } = await registry.service('billing').pick()
 * ```
 *
 * @module
 */

export * from './common-exports.ts'
export type {
  SentinelActivity,
  SentinelAdoption,
  SentinelRemoval,
  SentinelApp,
  SentinelAppList,
  SentinelHeldRules,
  SentinelHistory,
  SentinelMachine,
  SentinelMetrics,
  SentinelResources,
  SentinelRule,
  SentinelRuleKind,
  SentinelRules,
  SentinelRulesHistory,
} from '@rollcall/protocol'
export type { BackupOptions, RestoreOptions } from './backups/backup-calls.ts'
export type { BackupDownload, Backups, RestoreFile } from './backups/backups.ts'
export type { WholeBackup } from './backups/whole-backup.ts'
export { RollcallClient, type ClientOptions } from './client.ts'
export type { LeadOptions, OwnLead } from './coordination/lead.ts'
export { LeaseKeeper, type LeaseKeeperOptions } from './coordination/lease-keeper.ts'
export type { OwnLock, WithLockOptions } from './coordination/with-lock.ts'
export { mayPass } from './http/problems.ts'
export type { TlsOptions } from './http/tls-options.ts'
export type { Setting, SettingOptions } from './kv/setting.ts'
export type { RegistrarOptions } from './registrar/registrar-options.ts'
export type { Registration } from './registrar/registrar-state.ts'
export { Registrar } from './registrar/registrar.ts'
export { connect, type ConnectOptions } from './registry/connect.ts'
export type { Registered, RegisterOptions, UpdateOptions } from './registry/registered-instances.ts'
export type { Registry } from './registry/registry.ts'
export { ownAddress } from './self-registration/own-address.ts'
export type {
  Sentinel,
  SentinelActivityQuery,
  SentinelQuery,
  SentinelRulesAt,
  SentinelWriteOptions,
} from './sentinel.ts'
export type { OwnShard, WorkMember, WorkOptions, WorkShard } from './work/work.ts'
