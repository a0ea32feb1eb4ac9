/**
 * Reads, checks, prints and documents the configuration of a node.
 *
 * @module
 */

export type { Environment } from './env-layer.ts'
export { backupEveryMs } from './options/backup.ts'
export { changedOptions, configEntries, printConfig } from './print-config.ts'
export { CONFIG_FILE_OPTION, FIELDS } from './fields.ts'
export { readConfigFile } from './file-layer.ts'
export { formatListenAddress, parseListenAddress } from './listen-address.ts'
export type { Flags } from './layer.ts'
export { loadConfig, type LoadedConfig } from './load-config.ts'
export { stopDelayMs, type Config } from './schema.ts'
export { sharedOptionsOf } from './shared-options.ts'
export { NO_RESOLVER } from './options/dns.ts'
