/**
 * A node that runs its own member and prints the endpoint, until it is killed. The arguments are
 * the program, its version, the folder and the raft address.
 *
 * @module
 */

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog, start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { OwnMember } from '../own-member.ts'

const [, , path = '', version = '', folder = '', raft = ''] = process.argv

const member = new OwnMember({
  name: 'n1',
  folder,
  sockets: mkdtempSync(join(tmpdir(), 'rollcall-')),
  listen: raft,
  advertise: raft,
  program: () => Promise.resolve({ path, version }),
  clock: systemClock,
  log: silentLog,
})
await until('the process of the last node has ended', () => member.check())
await member.begin((await member.hasData()) ? { kind: 'restart' } : { kind: 'found', token: 'one' })
start(member)
process.stdout.write(`${member.url}\n`)
