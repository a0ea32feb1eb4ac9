/**
 * An HTTP client with the SDK's TLS options, for commands that call APIs other than the native API.
 *
 * @module
 */

export { eachOf } from './each-of.ts'
export type { HttpRequest, HttpResponse, Sender } from './sender.ts'
export type { ServerCheck } from './tls-connector.ts'
export { followTokenFile } from './token-file.ts'
export { shortReason } from './unanswered.ts'
export { UndiciSender } from './undici-sender.ts'
