/**
 * A Eureka server without peers, on loopback and without calls to other machines.
 *
 * @module
 */

import { join } from 'node:path'
import { Child, freePort, until, type Core } from '@rollcall/runtime/testing'
import { Leftovers } from './leftovers.ts'
import { buildJava } from './maven.ts'

const READY_WITHIN_MS = 180_000

/** That of Spring Cloud Netflix, which `eureka-server/pom.xml` brings. */
export const EUREKA_VERSION = '5.1.0'

/** The settings with which a read shows a change at once, not after up to 30 s. */
export const EUREKA_UNCACHED = { 'eureka.server.use-read-only-response-cache': false }

/** A running Eureka. Disposing of it kills the process. */
export interface Eureka extends AsyncDisposable {
  /** Without `/eureka`. */
  readonly url: string
  readonly pid: number
}

/** Waits until it answers. `settings` are Spring's properties, and `jvm` the options of Java. */
export async function startEureka(
  core: Core,
  settings: Readonly<Record<string, string | number | boolean>> = {},
  jvm: readonly string[] = [],
): Promise<Eureka> {
  const classPath = await buildJava(join(import.meta.dirname, 'eureka-server'))
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const properties = Object.entries({
    'logging.level.root': 'error',
    ...settings,
    'server.address': '127.0.0.1',
    'server.port': port,
    'eureka.instance.hostname': '127.0.0.1',
    'eureka.client.register-with-eureka': false,
    'eureka.client.fetch-registry': false,
    // Its only peer is itself. By default it would replicate to port 8761.
    'eureka.client.service-url.defaultZone': `${url}/eureka/`,
  }).map(([name, value]) => `--${name}=${value}`)
  const args = [...jvm, '-cp', classPath, 'peer.Server', ...properties]
  await using started = new Leftovers()
  const child = started.use(new Child({ program: 'java', args, core }))
  const answers = async (): Promise<true | undefined> => {
    if (child.hasEnded) return true
    // Eureka would cache the whole list in this form, and encode it again after each change.
    const answer = await fetch(`${url}/eureka/vips/none`)
    return (await answer.text()).includes('<applications>') || undefined
  }
  await until('Eureka answers', answers, { withinMs: READY_WITHIN_MS })
  if (child.hasEnded) throw new Error(`Eureka has ended:\n${child.output}`)
  const leftovers = started.move()
  return { url, pid: child.pid, [Symbol.asyncDispose]: () => leftovers[Symbol.asyncDispose]() }
}
