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
import { only, warnAboutUnknown, type KnownOf } from '../options/unknown-options.ts'
import { thisHost } from '../self-registration/host.ts'
import { cancelAtExit } from './cancel-at-exit.ts'
import {
  COMMON_CONNECT_OPTIONS,
  connectOptionsOf,
  type CommonConnectOptions,
  type ServerList,
} from './connect-options.ts'
import { consoleLog } from './console-log.ts'
import { Registry } from './registry.ts'
import { signOffAtSignals } from './sign-off.ts'

/**
 * The options of `connect`. An absent option falls back to its environment variable, such as
 * `ROLLCALL_SERVER`. `observer`, `timeoutMs`, `spillBelow` and `log` have no variable.
 */
export interface ConnectOptions extends CommonConnectOptions, TlsOptions {
  /**
   * One or several servers, as URLs or `HOST:PORT`. If a server fails, the client uses the next.
   * Default: port 7070 of this machine.
   */
  readonly server?: ServerList
  /** The path of a file with the token. The token in the file can be replaced without a restart. */
  readonly tokenFile?: string
}

const OPTIONS: KnownOf<ConnectOptions> = only(
  ...COMMON_CONNECT_OPTIONS.names,
  'tokenFile',
  ...TLS_OPTIONS,
)

/**
 * Creates a `Registry` and returns immediately. The first call opens a connection. A string, a URL
 * or an array as the argument is short for the option `server`.
 *
 * When the process receives SIGTERM or SIGINT, the SDK cancels its registrations, and hands over
 * its locks, leaderships and shards.
 */
export function connect(given: ConnectOptions | ServerList = {}): Registry {
  const options = connectOptionsOf<ConnectOptions>(given, OPTIONS)
  // A port number or a promise has no properties, so it has passed as empty options.
  warnAboutUnknown(options, { call: 'connect()', known: OPTIONS, log: options.log })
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
    .map(String)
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
    ...present({ consumer, env, observer: options.observer }),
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
