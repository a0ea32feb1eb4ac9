/**
 * A node in this process, with or without a TLS certificate.
 *
 * @module
 */

import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { systemClock, systemRandom } from '@rollcall/runtime'
import { createAuthority, until } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { loadConfig, type Flags } from '../../config/index.ts'
import { recordingLog } from '../../testing/index.ts'
import { RegistryNode } from '../node.ts'

export const SECRET = 'the-secret-of-this-cluster'
export const authority = await createAuthority()
export const pair = await authority.server({ names: ['127.0.0.1', '*.example.org'] })

/** Runs a node in this process. With `hasTls`, its certificate and key are in the file `pem`. */
export async function startNode(flags: Flags, hasTls: boolean = true) {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-tls-'))
  const pem = join(data, 'node.pem')
  writeFileSync(pem, pair.cert + pair.key)
  const stopping = new AbortController()
  let ended: Promise<void> | undefined
  onTestFinished(async () => {
    stopping.abort()
    await ended
    rmSync(data, { recursive: true, force: true })
  })
  const { config } = loadConfig({
    flags: {
      data,
      http: '127.0.0.1:0',
      engine: 'memory',
      ...(hasTls && { tlsCert: pem }),
      ...flags,
    },
    env: {},
    readFile: () => '',
    hostname: 'n1',
  })
  const { log, lines } = recordingLog()
  const url = await new Promise<string>((resolve, reject) => {
    const options = { config, clock: systemClock, random: systemRandom, log, onReady: resolve }
    ended = new RegistryNode(options).run(stopping.signal).catch(reject)
  })
  const read = async (path: string, headers: Record<string, string> = {}) => {
    const asked = get(url + path, { ca: authority.ca, agent: false, headers })
    return await text(((await once(asked, 'response')) as [IncomingMessage])[0])
  }
  const untilHas = (path: string, part: string) =>
    until(`${path} has ${part}`, async () => (await read(path)).includes(part) || undefined)
  return { url, address: new URL(url).host, pem, lines, read, untilHas }
}
