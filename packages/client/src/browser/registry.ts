/**
 * `connect` for browsers: service discovery, and a client for all other calls.
 *
 * @module
 */

import { systemRandom } from '@rollcall/runtime'
import { DEFAULT_TIMEOUT_MS } from '../client-parts.ts'
import type { Filters } from '../http/paths.ts'
import {
  COMMON_CONNECT_OPTIONS,
  connectOptionsOf,
  type CommonConnectOptions,
  type ServerList,
} from '../registry/connect-options.ts'
import { consoleLog } from '../registry/console-log.ts'
import { plainAttempt } from '../registry/http-attempt.ts'
import type { Service } from '../registry/service.ts'
import { Services, type ServicesOptions } from '../registry/services.ts'
import { RollcallClient } from './client.ts'
import { browserClock } from './clock.ts'

export interface ConnectOptions extends CommonConnectOptions {
  /**
   * One or several server URLs. If a server fails, the client uses the next. URLs that start with
   * `/` or `.` are relative to the page, such as `/registry` behind a proxy with this prefix.
   * Default: `/`, the origin of the page.
   */
  readonly server?: ServerList
}

/** Discovers services. Use `client` for all other calls: keys, leases, namespaces, resources. */
export class Registry implements AsyncDisposable {
  readonly client: RollcallClient
  readonly #services: Services

  constructor(options: Omit<ServicesOptions, 'attempt'> & { readonly client: RollcallClient }) {
    this.client = options.client
    this.#services = new Services({ ...options, attempt: plainAttempt })
  }

  /** Watches a service. Services with the same filters share their connections. */
  service(name: string, filters: Filters = {}): Service {
    return this.#services.get(name, filters)
  }

  /** Closes all connections. Safe to repeat. */
  close(): Promise<void> {
    this.#services.close()
    return this.client.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** Creates a `Registry` and returns immediately. The first call opens a connection. */
export function connect(given: ConnectOptions | ServerList = {}): Registry {
  const options = connectOptionsOf<ConnectOptions>(given, COMMON_CONNECT_OPTIONS)
  const {
    server,
    zone,
    spillBelow,
    timeoutMs = DEFAULT_TIMEOUT_MS,
    log = consoleLog,
    ...rest
  } = options
  const servers = server === undefined ? {} : { servers: [server].flat().map(String) }
  return new Registry({
    client: new RollcallClient({ ...rest, ...servers, timeoutMs, log }),
    clock: browserClock,
    random: systemRandom,
    log,
    timeoutMs,
    spillBelow,
    ...(zone !== undefined && { zone }),
  })
}
