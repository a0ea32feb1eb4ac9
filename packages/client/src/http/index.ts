/**
 * HTTP with the SDK's options for TLS, for commands that call other APIs than the native one.
 *
 * @module
 */

export { eachOf } from './each-of.ts'
export type { HttpRequest, HttpResponse, Sender } from './sender.ts'
export type { ServerCheck } from './tls-connector.ts'
export { followTokenFile } from './token-file.ts'
export { shortReason } from './unanswered.ts'
export { UndiciSender } from './undici-sender.ts'
