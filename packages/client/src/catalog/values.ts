export { base64Of, bytesOf, fromBase64, type Value } from '@rollcall/protocol'
