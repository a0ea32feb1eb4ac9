/**
 * The parts of the SDK that only commands use: retries, and an HTTP client with the SDK's TLS
 * options for APIs other than the native API.
 *
 * @module
 */

export { eachOf } from './each-of.ts'
export { patiently } from './patiently.ts'
export type { HttpRequest, HttpResponse, Sender } from './sender.ts'
export type { ServerCheck } from './tls-connector.ts'
export { followTokenFile } from './token-file.ts'
export { shortReason } from './unanswered.ts'
export { UndiciSender } from './undici-sender.ts'
