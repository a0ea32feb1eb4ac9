/**
 * The pages of keys, which are loaded on demand. They share much code, so they are one script.
 *
 * @module
 */

export { TransferPage } from './key-transfer.tsx'
export { KeyPage, KeysPage } from './keys.tsx'
