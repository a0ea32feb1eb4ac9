/**
 * The Rollcall SDK for browsers: service discovery and watches, keys, transactions and leases,
 * namespaces and resources. It uses `fetch` and no modules of Node.js.
 *
 * ```ts
 * import { connect } from 'rollcall/browser'
 *
 * const registry = connect()
 * registry.service('billing').on('change', (instances) => show(instances))
 * for await (const { service } of registry.client.everyService()) console.log(service)
 * ```
 *
 * @module
 */

export * from '../common-exports.ts'
export { RollcallClient, type ClientOptions } from './client.ts'
export { connect, type ConnectOptions, type Registry } from './registry.ts'
