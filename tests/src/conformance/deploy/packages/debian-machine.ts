/**
 * A minimal Debian 12 in which systemd runs, as in a container. It has its own files, processes,
 * network and control group, and neither Node.js nor npm.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, until } from '@rollcall/runtime/testing'
import type { CliResult } from '../../../support/run-cli.ts'
import { debianRoot, run } from '../../programs.ts'
import { innerPid, type Plug } from '../../switch.ts'

export interface MachineOptions {
  readonly hostname: string
  readonly plug: Plug
  /** A folder that does not exist yet, for the files that the machine writes. */
  readonly folder: string
  /** The machine has this folder at `/mnt`. Its file `hosts` stands in for DNS. */
  readonly shared: string
}

/** `curl` is for the probes of the manual. */
const PACKAGES = ['systemd', 'curl', 'rpm']
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
/** The capabilities that would affect the kernel beyond the namespaces. */
const DROPPED = 'sys_module sys_time sys_boot sys_rawio syslog audit_control audit_read wake_alarm'

/**
 * Runs in the new namespaces. The kernel's settings are read-only, and all units that a boot would
 * start are removed, except the journal.
 */
const BOOT = `
  hostname "$NAME"
  cd "$FOLDER"
  mkdir upper work root
  mount -t overlay -o "lowerdir=$DEBIAN,upperdir=upper,workdir=work" overlay root
  cd root
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount -t tmpfs -o mode=755 dev dev
  for name in null zero full random urandom tty ptmx; do cp -a "$DEBIAN/dev/$name" dev; done
  mkdir dev/pts
  mount -t devpts -o newinstance devpts dev/pts
  mount --bind "$SHARED" mnt
  echo "$NAME" > etc/hostname
  ln -sf /mnt/hosts etc/hosts
  : > etc/resolv.conf
  : > etc/machine-id
  rm -r lib/systemd/system/*.wants etc/systemd/system/*.wants lib/systemd/system-generators
  ln -s /dev/null etc/systemd/system/systemd-journald-audit.socket
  mkdir etc/systemd/system/sysinit.target.wants
  ln -s /lib/systemd/system/systemd-journald.service etc/systemd/system/sysinit.target.wants
  pivot_root . .
  umount --lazy .
  cd /
  echo booting
  exec setpriv --bounding-set -${DROPPED.replaceAll(' ', ',-')} --pdeathsig keep \\
    env -i container=test /lib/systemd/systemd --unit=multi-user.target`

export class DebianMachine implements AsyncDisposable {
  readonly hostname: string
  readonly #init: Child
  readonly #group: string

  private constructor(hostname: string, init: Child, group: string) {
    this.hostname = hostname
    this.#init = init
    this.#group = group
  }

  /** Starts the machine. Call `untilBooted` before its first command. */
  static async start({ hostname, plug, folder, shared }: MachineOptions): Promise<DebianMachine> {
    const debian = await debianRoot('bookworm', PACKAGES)
    await mkdir(folder)
    const group = await createControlGroup()
    const apart = ['--cgroup', '--ipc', '--mount', '--uts', '--pid', '--kill-child']
    const inGroup = ['-ec', 'echo $$ > "$0/cgroup.procs"; exec "$@"', group]
    const init = new Child({
      program: 'sh',
      args: [...inGroup, 'nsenter', plug.net, 'unshare', ...apart, 'sh', '-ec', BOOT],
      env: { PATH, NAME: hostname, FOLDER: folder, DEBIAN: debian, SHARED: shared },
    })
    return new DebianMachine(hostname, init, group)
  }

  async untilBooted(): Promise<void> {
    // Before this line, a command would see the files of the machine that runs the test.
    await this.#init.line('that it has its own root', (line) => line === 'booting' || undefined)
    await until(`${this.hostname} has booted`, () => this.run('systemctl is-system-running'))
  }

  /** Runs commands as root in `/root`, and stops at the first one that fails. */
  async shell(commands: string): Promise<CliResult> {
    const enter = ['--target', String(innerPid(this.#init)), '--all', '--root', '--wd']
    const login = ['env', '-i', `PATH=${PATH}`, 'HOME=/root', 'sh', '-ec', `cd\n${commands}`]
    await using child = new Child({ program: 'nsenter', args: [...enter, ...login] })
    const { code } = await child.ended
    return { code, stdout: child.stdout.join('\n'), stderr: child.stderr.join('\n') }
  }

  /** Like `shell`, but returns the stdout, and rejects if a command fails. */
  async run(commands: string): Promise<string> {
    const { code, stdout, stderr } = await this.shell(commands)
    if (code === 0) return stdout
    throw new Error(`On ${this.hostname}, "${commands}" has failed:\n${stdout}\n${stderr}`)
  }

  /** Returns a property of a unit, such as `MainPID`. */
  property(unit: string, name: string): Promise<string> {
    return this.run(`systemctl show --value --property ${name} ${unit}`)
  }

  /** Returns the processes of the node's unit that run an etcd, each as `PID PATH`. */
  etcdProcesses(): Promise<string> {
    return this.run(`
      for pid in $(cat /sys/fs/cgroup/system.slice/rollcall.service/cgroup.procs); do
        echo "$pid $(readlink /proc/$pid/exe)"
      done | grep /etcd`)
  }

  /** Its mounts end with its processes. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#init.kill9()
    const remove = ['find', this.#group, '-depth', '-type', 'd', '-delete']
    await until(`the processes of ${this.hostname} have exited`, () => run(remove))
  }
}

/** Returns the folder of a new control group, below that of this process. */
async function createControlGroup(): Promise<string> {
  const mount = /^\S+ (\S+) cgroup2 /m.exec(await readFile('/proc/mounts', 'utf8'))?.[1]
  const own = /^0::(.*)$/m.exec(await readFile('/proc/self/cgroup', 'utf8'))?.[1]
  if (mount === undefined || own === undefined) {
    throw new Error(
      'systemd needs control groups of version 2, which this machine has not mounted.',
    )
  }
  const group = join(mount, own, `rollcall-test-${randomUUID()}`)
  await mkdir(group)
  return group
}
