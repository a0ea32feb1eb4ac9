/**
 * `?pretty`: indents an answer in JSON as Consul does.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { JSON_TYPE } from '../shared/json-type.ts'

/** Consul ignores the value. */
const PRETTY = /^[^?]*\?(?:.*&)?pretty(?:[=&]|$)/
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\[\]|\{\}|[[\]{},:]/g
const INDENT = '    '

export function indentOnRequest(api: FastifyInstance): void {
  api.addHook('onRequest', ({ url, headers }, _reply, done) => {
    // Routes and earlier hooks would compress the answer before it is indented.
    if (isPretty(url)) delete headers['accept-encoding']
    done()
  })
  api.addHook('onSend', async ({ url }, reply, payload) => {
    if (!isPretty(url) || reply.getHeader('content-type') !== JSON_TYPE) return payload
    const isText = typeof payload === 'string' || Buffer.isBuffer(payload)
    return isText ? `${indented(payload.toString())}\n` : payload
  })
}

export function isPretty(url: string): boolean {
  return url.includes('pretty') && PRETTY.test(url)
}

/** Works on the text, since parsing would round the flags of keys. */
function indented(json: string): string {
  let line = '\n'
  return json.replaceAll(TOKEN, (token) => {
    if (token === ',') return token + line
    if (token === ':') return ': '
    if (token === '[' || token === '{') return token + (line += INDENT)
    if (token === ']' || token === '}') return (line = line.slice(0, -INDENT.length)) + token
    return token
  })
}
