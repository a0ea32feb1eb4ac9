/**
 * The machines of an operator who follows the manual: a laptop, three nodes with the files of
 * `rollcall init`, a machine for applications, and a workstation.
 *
 * @module
 */

import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ROOT, temporaryFolder, until, type Child } from '@rollcall/runtime/testing'
import type { Browser } from 'playwright-core'
import { chromiumPath, launchChromium } from '../../../../scripts/programs/launch-chromium.ts'
import { manualCommands } from '../../support/deployments.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { Lan } from '../lan.ts'
import { run } from '../programs.ts'
import { inManual } from '../steps.ts'
import { Switch } from '../switch.ts'
import { classPathOf } from './jars.ts'

export const NODES = ['node1', 'node2', 'node3'] as const
const HOSTS = [...NODES, 'laptop', 'web-1', 'desk'] as const
export type Host = (typeof HOSTS)[number]

export const GUIDE = 'use/sentinel.md'
export const PORTS = { http: 7070, etcd: 7071, dns: 8600, grpc: 8070 } as const

/** The shortest time that a node accepts. */
const UNHEALTHY_AFTER = { ROLLCALL_SENTINEL_UNHEALTHY_AFTER_MS: '30000' }
const JVM = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx128m'

/** The machine that sends heartbeats, the node that gets them, and their application. */
interface Sender {
  readonly host: Host
  readonly url: string
  readonly app?: string
}

export class GuideSite extends Lan<Host> {
  static async open(): Promise<GuideSite> {
    const site = new GuideSite(await Switch.open(), await temporaryFolder())
    await site.openMachines(HOSTS)
    await site.#buildShop()
    return site
  }

  /** Runs a script that must succeed, and returns its output. The workstation has `admin.env` loaded. */
  async run(host: Host, script: string): Promise<string> {
    const child = this.start(host, script)
    await child.succeed()
    return child.stdout.join('\n')
  }

  start(host: Host, script: string): Child {
    const lines = [
      `cd '${this.path('')}'`,
      `rollcall() { '${process.execPath}' '${join(ROOT, COMMAND)}' "$@"; }`,
      host === 'desk' ? '. cluster/admin.env' : '',
      script,
    ]
    const java = { JAVA_TOOL_OPTIONS: `${JVM} -Duser.home=${this.path(host)}` }
    return this.on(host).start(['sh', '-ec', lines.join('\n')], { ...UNHEALTHY_AFTER, ...java })
  }

  async startNode(host: Host, script: string): Promise<Child> {
    const node = this.start(host, script)
    await node.line('that it listens', (line) => line.startsWith('listening') || undefined)
    return node
  }

  /** Starts `shop.jar` with bursts of 20 calls of `checkout`. It prints `passed N` for each burst. */
  startShop(host: Host, command: string): Child {
    return this.start(host, `yes "$(printf 'passed\\tcheckout\\tanyone')" | ${command}`)
  }

  /** Follows the production guide, with all paths in the temporary folder. */
  async startCluster(): Promise<void> {
    await this.run('node1', manualCommands('2. Create the configuration'))
    const folder = this.path('cluster/config')
    await edit(join(folder, 'rollcall.yaml'), (text) => text.replaceAll('/etc/rollcall', folder))
    await edit(join(folder, 'access.yaml'), withRightsOfClients)
    const ports = `--dns 0.0.0.0:${PORTS.dns} --nacos-grpc 0.0.0.0:${PORTS.grpc}`
    await Promise.all(
      NODES.map((node) => {
        const paths = `--data ${node}/data --backup-dir ${node}/backups --audit-log ${node}.audit`
        const server = `rollcall server --config cluster/config/rollcall.yaml ${paths} ${ports}`
        return this.startNode(node, `set -a; . cluster/rollcall.env; ${server}`)
      }),
    )
    await until(
      'the cluster accepts writes',
      () => this.run('desk', 'rollcall kv put hello world'),
      {
        everyMs: 1_000,
      },
    )
  }

  /** Sends one heartbeat for each address, from a program that then dies. */
  async beat({ host, url, app = 'shop' }: Sender, addresses: readonly string[]): Promise<void> {
    const urls = addresses.map(
      (address) => `'${url}/registry/machine?app=${app}&ip=${address.replace(':', '&port=')}'`,
    )
    const trust = url.startsWith('https') ? '--cacert cluster/config/ca.crt' : ''
    await this.run(host, `curl --silent --fail --noproxy '*' ${trust} ${urls.join(' ')}`)
  }

  async launchBrowser(host: Host): Promise<Browser> {
    const script = `#!/bin/sh\nexec nsenter ${this.on(host).net} '${chromiumPath()}' "$@"\n`
    await writeFile(this.path('chromium'), script, { mode: 0o700 })
    return await launchChromium(this.path('chromium'))
  }

  async #buildShop(): Promise<void> {
    const [classes, classPath] = [this.path('classes'), await classPathOf('current')]
    await mkdir(classes)
    const sources = ['Shop.java', 'SteadyShop.java'].map((name) => join(import.meta.dirname, name))
    await run(['javac', '-cp', classPath, '-d', classes, ...sources])
    // A line of a manifest continues after a space, and a second space separates the paths.
    const manifest = await this.file(
      'manifest',
      `Class-Path: ${classPath.replaceAll(':', '\n  ')}\n`,
    )
    await run(['jar', 'cfme', this.path('shop.jar'), manifest, 'Shop', '-C', classes, '.'])
  }
}

/** Adds the principal and the policy of the guide to an access file. */
function withRightsOfClients(access: string): string {
  const [principal = '', policy = ''] = inManual(GUIDE, 'yaml')
    .replace('10.1.0.0/16', '10.77.0.0/24, 127.0.0.1')
    .split(/^(?=policies:)/m)
  return access.replace('principals:\n', principal).replace(/^policies:\n/m, policy)
}

async function edit(path: string, change: (text: string) => string): Promise<void> {
  await writeFile(path, change(await readFile(path, 'utf8')))
}
