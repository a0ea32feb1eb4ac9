/**
 * Connects a Node.js program to the registry.
 *
 * @module
 */

import { hostname } from 'node:os'
import process from 'node:process'
import { present, serverUrl } from '@rollcall/protocol'
import { systemClock, systemRandom } from '@rollcall/runtime'
import { DEFAULT_SERVER, DEFAULT_TIMEOUT_MS, RollcallClient } from '../client.ts'
import { TLS_OPTIONS, type TlsOptions } from '../http/tls-options.ts'
import { thisHost } from '../self-registration/host.ts'
import { cancelAtExit } from './cancel-at-exit.ts'
import { checkConnectOptions, type CommonConnectOptions } from './check-options.ts'
import { consoleLog } from './console-log.ts'
import { Registry } from './registry.ts'
import { signOffAtSignals } from './sign-off.ts'

/** Each option has an environment variable, such as `ROLLCALL_SERVER`, for the case that it is absent. */
export interface ConnectOptions extends CommonConnectOptions, TlsOptions {
  /**
   * One or several URLs, or `HOST:PORT`; the others are used when one fails. Default: port 7070 of
   * this machine.
   */
  readonly server?: string | readonly string[]
  /** The path of a file with the token. A new token in it needs no restart. */
  readonly tokenFile?: string
}

/**
 * Returns at once; the first call connects. A text or a list stands for the option `server`. When
 * the process receives SIGTERM or SIGINT, its registrations are cancelled, and it hands over its
 * locks, leads and shards.
 */
export function connect(given: ConnectOptions | string | readonly string[] = {}): Registry {
  const isServer = typeof given === 'string' || Array.isArray(given)
  const options = (isServer ? { server: given } : given) as ConnectOptions
  checkConnectOptions(options, ['tokenFile', ...TLS_OPTIONS])
  const { timeoutMs = DEFAULT_TIMEOUT_MS, log = consoleLog } = options
  const server = options.server ?? setting('SERVER')
  const token = options.token ?? (options.tokenFile === undefined ? setting('TOKEN') : undefined)
  const env = options.env ?? setting('ENV')
  const zone = options.zone ?? setting('ZONE')
  const consumer = options.consumer ?? setting('CONSUMER')
  const tls = {
    ca: options.ca ?? setting('CA'),
    clientCert: options.clientCert ?? setting('CLIENT_CERT'),
    clientKey: options.clientKey ?? setting('CLIENT_KEY'),
  }
  const servers = [server ?? []]
    .flat()
    .flatMap((texts) => texts.split(',').map((text) => serverUrl(text.trim(), tls)))
  const access = {
    log,
    tokenFile: options.tokenFile ?? setting('TOKEN_FILE'),
    ...tls,
    servers: server === undefined ? [DEFAULT_SERVER] : servers,
    ...(token !== undefined && { token }),
  }
  const client = new RollcallClient({
    ...access,
    timeoutMs,
    ...present({ consumer, env }),
  })
  return new Registry({
    client,
    clock: systemClock,
    random: systemRandom,
    log,
    timeoutMs,
    spillBelow: options.spillBelow,
    ...present({ env, zone }),
    hostname: hostname(),
    host: () => thisHost(servers[0]),
    signOffWith: (signOff, uncancelled) => {
      const atExit = () => cancelAtExit(uncancelled(), access)
      return signOffAtSignals(process, { signOff, atExit }, systemClock)
    },
  })
}

/** An empty variable counts as absent. */
function setting(name: string): string | undefined {
  const value = process.env[`ROLLCALL_${name}`]
  return value === '' ? undefined : value
}
