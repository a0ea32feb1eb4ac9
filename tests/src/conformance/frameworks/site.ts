/**
 * A node with TLS and a token on `r1`, and the machine `app` for programs. The first address of `app`
 * is in a network that `r1` cannot reach, as that of a bridge for containers would be.
 *
 * @module
 */

import type { ServiceView } from '@rollcall/protocol'
import { createAuthority, temporaryFolder, until, type Child } from '@rollcall/runtime/testing'
import { Lan } from '../lan.ts'
import { rollcall, stop } from '../machine.ts'
import { Switch } from '../switch.ts'
import { QUIET } from './project.ts'

const SERVER = 'https://r1:7070'
const TOKEN = 'the-token-of-the-programs'

export class Site extends Lan<'r1' | 'app'> {
  #node: Child | undefined

  static async open(): Promise<Site> {
    const site = new Site(await Switch.open(), await temporaryFolder())
    await site.openMachines(['r1', 'app'])
    const own = `${site.on('app').address}/24`
    for (const change of [`delete ${own}`, 'add 10.99.0.1/24', `add ${own}`])
      await site.on('app').output(`ip address ${change} dev eth0`.split(' '))
    const authority = await createAuthority()
    const { cert, key } = await authority.server({ names: ['r1'] })
    await site.file('ca.pem', authority.ca)
    await site.file('cert.pem', cert)
    await site.file('key.pem', key)
    await site.restartNode()
    return site
  }

  async restartNode(): Promise<void> {
    if (this.#node) await stop(this.#node, 'SIGTERM')
    const tls = ['--tls-cert', this.path('cert.pem'), '--tls-key', this.path('key.pem')]
    const options = ['--http', '0.0.0.0:7070', '--data', this.path('data'), ...tls]
    this.#node = this.on('r1').start(rollcall('server', ...options), { ROLLCALL_TOKEN: TOKEN })
    await until(
      'the node answers',
      async () => (await this.#get('/services')).match(/"services"/)?.[0],
    )
  }

  /** Starts a program on `app`, with the variables for the SDK. */
  start(command: readonly string[], env: Readonly<Record<string, string>> = {}): Child {
    const access = {
      ROLLCALL_SERVER: SERVER,
      ROLLCALL_TOKEN: TOKEN,
      ROLLCALL_CA: this.path('ca.pem'),
    }
    return this.on('app').start(command, { ...QUIET, ...access, ...env })
  }

  /** Returns the addresses of the service `orders`. */
  async addresses(): Promise<readonly string[]> {
    const { instances = [] } = JSON.parse(
      await this.#get('/services/orders'),
    ) as Partial<ServiceView>
    return instances.flatMap(({ addresses }) => addresses)
  }

  async leader(): Promise<unknown> {
    return (JSON.parse(await this.#get('/elections/job')) as { leader: unknown }).leader
  }

  #get(path: string): Promise<string> {
    const options = ['--cacert', this.path('ca.pem'), '--oauth2-bearer', TOKEN, '--max-time', '10']
    return this.on('r1').get(`${SERVER}/registry/v1${path}`, options)
  }
}
