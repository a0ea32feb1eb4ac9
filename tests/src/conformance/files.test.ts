/**
 * Commands that write files, on a real disk that is full and with real pipes of a shell. The disk is
 * a small tmpfs in a mount namespace of the test. Needs root.
 */

import { join } from 'node:path'
import { Child, ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { afterAll, expect, test } from 'vitest'
import { COMMAND, runCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const server = await startServer()
afterAll(() => server[Symbol.asyncDispose]())
const env = { ROLLCALL_SERVER: server.url }
await runCli(['kv', 'put', 'large', 'x'.repeat(100_000)], env)

const FULL = /^Cannot write .* \(ENOSPC\); the disk is full, so free some space/

/** Runs a script in an empty folder, whose subfolder `disk` holds 256 KiB. `fill N` leaves N pages free. */
async function inShell(script: string): Promise<{ out: string[]; err: string[] }> {
  await using folder = await temporaryFolder()
  const start = `
    rollcall() { '${process.execPath}' '${join(ROOT, COMMAND)}' "$@"; }
    fill() { fallocate -l $(( ($(stat -f -c %a disk) - $1) * $(stat -f -c %S disk) )) disk/filler; }
    mkdir disk
    mount -t tmpfs -o size=256k tmpfs disk`
  const args = ['--mount', 'sh', '-ec', `${start}\n${script}`]
  await using shell = new Child({ program: 'unshare', args, cwd: folder.path, env })
  await shell.succeed()
  return { out: shell.stdout, err: shell.stderr }
}

test('a backup on a full disk says so, and keeps the earlier file behind a link', async () => {
  const { out, err } = await inShell(`
    echo yesterday > disk/backup
    ln -s disk/backup latest
    fill 2
    rollcall backup latest || echo $?
    cat latest
    ls disk
    rollcall backup - > disk/output || echo $?`)
  expect(out).toEqual(['1', 'yesterday', 'backup', 'filler', '1'])
  expect(err).toEqual([expect.stringMatching(FULL), expect.stringContaining('the disk is full')])
})

test('init and cert renew change nothing on a full disk, and work once there is space', async () => {
  const { out, err } = await inShell(`
    fill 0
    rollcall init --nodes a,b,c disk || echo $?
    ls disk
    rm disk/filler
    rollcall init --nodes a,b,c disk > steps
    cp -r disk/config before
    fill 1
    rollcall cert renew disk || echo $?
    diff -r before disk/config`)
  expect(out).toEqual(['1', 'filler', '1'])
  expect(err).toEqual([expect.stringMatching(FULL), expect.stringMatching(FULL)])
})

test('a path that leads to standard output gets the backup without the summary', async () => {
  const { out } = await inShell(`
    mkfifo pipe
    ln -s pipe link
    rollcall backup link > pipe &
    rollcall restore - --dry-run < pipe
    wait $!
    echo first > file
    rollcall backup file >> file
    head -n 1 file`)
  expect([out[0], out.at(-1)]).toEqual([expect.stringContaining('The backup is complete'), 'first'])
})

test('a restore from a pipe names a full temporary folder, and leaves no copy', async () => {
  const { out, err } = await inShell(`
    rollcall backup - > backup
    fill 2
    export TMPDIR=$PWD/disk NODE_DISABLE_COMPILE_CACHE=1
    cat backup | rollcall restore - || echo $?
    ls disk`)
  expect(out).toEqual(['1', 'filler'])
  expect(err).toEqual([expect.stringMatching(/TMPDIR \(ENOSPC\); the disk is full/)])
})
