/**
 * Runs the real scripts of the packages in a temporary folder, which takes the place of `/`.
 *
 * Each absolute path in a script is made relative to that folder. The `PATH` has only stand-ins that
 * record their arguments, and two programs that change nothing. Any other program fails the test.
 *
 * @module
 */

import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, onTestFinished } from 'vitest'
import { SERVER_EDITION, type Edition } from '../editions.ts'
import { nfpmConfig, scriptOf, type SCRIPTS } from '../system-package.ts'

/** The name of a script, and the arguments that dpkg or rpm passes. */
export type ScriptCall = `${(typeof SCRIPTS)[number]} ${string}`
export type FakeSystem = Awaited<ReturnType<typeof fakeSystem>>

export interface PackageEntry {
  readonly dst: string
  readonly type?: string
  readonly file_info?: { readonly mode?: number; readonly owner?: string; readonly group?: string }
}

const READ_ONLY_PROGRAMS = ['dirname', 'readlink']
/** Includes programs that no script uses, since a script could hide that a program is missing. */
const STAND_INS = `systemctl service deb-systemd-invoke deb-systemd-helper pkill killall
  getent groupadd groupdel useradd userdel usermod deluser delgroup
  install mkdir chmod chown chgrp setfacl rm rmdir mv cp ln find`.split(/\s+/)

/** Answers questions from the files in `$STATE`, and records all other calls. */
const STAND_IN = `#!/bin/sh
name=\${0##*/}
for last; do :; done
case "$name $1" in
  'getent '*) [ -e "$STATE/$1-$last" ]; exit ;;
  'systemctl is-active') [ -e "$STATE/active-$last" ]; exit ;;
  'groupadd '*) : > "$STATE/group-$last" ;;
  'useradd '*) : > "$STATE/passwd-$last" ;;
esac
echo "$name $*" >> "$STATE/calls"
[ ! -e "$STATE/failing-$name" ]
`

/** The first slash of each absolute path, except `/dev/null`. */
const ROOT_SLASH = /(?<![\w.*)}])\/(?!dev\/null\b)/g

/** Returns what nFPM puts into the package of an edition. */
export function entriesOf(edition: Edition): readonly PackageEntry[] {
  const build = { edition, version: '1.0.0', revision: '1', glibc: '2.34', folder: '/contents' }
  const config = nfpmConfig({ ...build, maintainer: 'Jo', architecture: 'x64' }, '/scripts')
  return (config as { contents: PackageEntry[] }).contents
}

/** Creates a system on which systemd runs, and no package is installed. */
export async function fakeSystem() {
  const folder = await temporaryFolder()
  onTestFinished(async () => await folder[Symbol.asyncDispose]())
  const root = join(folder.path, 'root')
  const bin = join(folder.path, 'bin')
  const state = join(folder.path, 'state')
  for (const path of [join(root, 'run/systemd/system'), bin, state]) {
    mkdirSync(path, { recursive: true })
  }
  writeFileSync(join(bin, 'stand-in'), STAND_IN, { mode: 0o755 })
  for (const name of STAND_INS) symlinkSync('stand-in', join(bin, name))
  for (const name of READ_ONLY_PROGRAMS) symlinkSync(`/usr/bin/${name}`, join(bin, name))

  const prepare = (path: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    return join(root, path)
  }
  const addFile = (path: string) => writeFileSync(prepare(path), '')
  const remove = (path: string) => rmSync(join(root, path), { recursive: true, force: true })
  const note = (fact: string) => writeFileSync(join(state, fact), '')

  const runOne = (edition: Edition, call: ScriptCall) => {
    const [name, ...args] = call.split(' ') as [(typeof SCRIPTS)[number], ...string[]]
    note('calls')
    const script = scriptOf(name, edition).replaceAll(ROOT_SLASH, './')
    const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', script, name, ...args], {
      cwd: root,
      env: { PATH: bin, STATE: state },
      encoding: 'utf8',
    })
    expect(stderr).not.toContain('not found')
    const calls = withRootSlash(readFileSync(join(state, 'calls'), 'utf8'))
    const changes = calls.split('\n').filter((line) => line !== '')
    for (const [, path = ''] of calls.matchAll(/^install -d .* (\/[\w/-]+)$/gm)) {
      mkdirSync(join(root, path), { recursive: true })
    }
    return { status, changes, output: withRootSlash(stdout + stderr) }
  }

  return {
    addFile,
    remove,
    addLink: (path: string, target: string) => symlinkSync(target, prepare(path)),
    addUser: (name: string) => note(`passwd-${name}`),
    startUnit: (unit: string) => note(`active-${unit}.service`),
    breakProgram: (name: string) => note(`failing-${name}`),
    /** Adds the files of a package, as dpkg and rpm do between its scripts. */
    unpack(edition: Edition): void {
      addFile('/usr/lib/rollcall/bin/rollcall')
      if (edition === SERVER_EDITION) addFile('/usr/lib/rollcall/libexec/etcd')
      for (const { dst, type } of entriesOf(edition)) {
        if (type !== 'tree' && type !== 'dir') addFile(dst)
      }
    },
    /** Runs a script that may fail. `changes` are its calls of programs, without mere questions. */
    attempt: runOne,
    /** Runs scripts that must succeed. */
    run(edition: Edition, ...calls: readonly ScriptCall[]) {
      const results = calls.map((call) => ({ call, ...runOne(edition, call) }))
      expect(results.filter(({ status }) => status !== 0)).toEqual([])
      return {
        changes: results.flatMap(({ changes }) => changes),
        output: results.map(({ output }) => output).join(''),
      }
    },
  }
}

function withRootSlash(text: string): string {
  return text.replaceAll(/(?<!\.)\.\//g, '/')
}
