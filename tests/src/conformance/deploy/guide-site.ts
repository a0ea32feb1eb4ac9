/**
 * The machines of the production guide. Each has its own `/etc` and `/var` in memory, so the commands
 * of the guide run unchanged, as root, and change nothing outside of the machine.
 *
 * @module
 */

import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { ROOT, temporaryFolder, type Child } from '@rollcall/runtime/testing'
import { DEPLOY, manualCommands, unitSetting } from '../../support/deployments.ts'
import { COMMAND, type CliResult } from '../../support/run-cli.ts'
import { Lan } from '../lan.ts'
import { Switch } from '../switch.ts'
import { ETCD } from './image.ts'

export const NODES = ['node1', 'node2', 'node3'] as const
const HOSTS = [...NODES, 'web1', 'web2', 'workstation', 'node4'] as const
export type Host = (typeof HOSTS)[number]

const ENV = { PATH: '/var/bin:/usr/sbin:/usr/bin:/sbin:/bin', TMPDIR: '/var/tmp', DEPLOY }

/** Stands in for the installation with npm, and for the download of etcd. `$1`: the file of host names. */
const INSTALL = `
  mount -t tmpfs -o mode=755 etc /etc
  mount -t tmpfs -o mode=755 var /var
  mkdir -p /etc/systemd/system /var/bin /var/lib /var/backups
  mkdir -m 1777 /var/tmp
  cp "$1" /etc/hosts
  echo 'root:x:0:0::/root:/bin/sh' > /etc/passwd
  echo 'root:x:0:' > /etc/group
  echo 'hosts: files' > /etc/nsswitch.conf
  touch /etc/login.defs
  ln -s '${ETCD}' /var/bin/etcd
  printf '#!/bin/sh\\nexec "%s" "%s" "$@"\\n' '${process.execPath}' '${join(ROOT, COMMAND)}' > /var/bin/rollcall
  printf '#!/bin/sh\\ntest -f "/etc/systemd/system/$3.service"\\n' > /var/bin/systemctl
  chmod 755 /var/bin/rollcall /var/bin/systemctl`

export class GuideSite extends Lan<Host> {
  static async open(): Promise<GuideSite> {
    const site = new GuideSite(await Switch.open(), await temporaryFolder())
    await site.openMachines(HOSTS)
    for (const host of HOSTS) {
      await mkdir(site.path(host))
      await site
        .on(host)
        .start(['sh', '-ec', INSTALL, 'sh', site.path('hosts')], ENV)
        .succeed()
      await site.run(host, manualCommands('Create the users and units'))
    }
    return site
  }

  /** Runs commands as root, in a folder that belongs to the machine. */
  async shell(host: Host, commands: string): Promise<CliResult> {
    const child = this.start(host, `cd '${this.path(host)}'\n${commands}`)
    const { code } = await child.ended
    return { code, stdout: child.stdout.join('\n'), stderr: child.stderr.join('\n') }
  }

  /** Like `shell`, but returns the stdout, and rejects if a command fails. */
  async run(host: Host, commands: string): Promise<string> {
    const { code, stdout, stderr } = await this.shell(host, commands)
    if (code !== 0) throw new Error(`On ${host}, "${commands}" has failed:\n${stdout}\n${stderr}`)
    return stdout
  }

  /** Plays systemd: starts the command of a unit with its user, capabilities, variables and folder. */
  startUnit(host: Host, name: 'rollcall' | 'rollcall-agent'): Child {
    const setting = (key: string) => unitSetting(`${name}.service`, key).join(' ')
    const [user, state] = [setting('User'), setting('StateDirectory')]
    const granted = setting('AmbientCapabilities')
      .toLowerCase()
      .replaceAll('cap_', '+')
      .replaceAll(' ', ',')
    const capabilities = granted && `--inh-caps ${granted} --ambient-caps ${granted}`
    const script = [
      state &&
        `install -d -m ${setting('StateDirectoryMode')} -o ${user} -g ${user} /var/lib/${state}`,
      `set -a; . ${setting('EnvironmentFile')}; umask ${setting('UMask')}; cd /`,
      `exec setpriv --reuid ${user} --regid ${user} --init-groups --no-new-privs ${capabilities} ${setting('ExecStart')}`,
    ]
    return this.start(host, script.join('\n'))
  }

  /** Starts commands as root, and does not wait for them. */
  start(host: Host, script: string): Child {
    return this.on(host).start(['sh', '-ec', script], ENV)
  }
}
