/**
 * All commands, by the topics of the help.
 *
 * @module
 */

import { Command } from 'commander'
import { addAccess } from './commands/access.ts'
import { addAgent } from './commands/agent.ts'
import { addAudit } from './commands/audit.ts'
import { addBackup } from './commands/backup.ts'
import { addCancel } from './commands/cancel.ts'
import { addCert } from './commands/cert.ts'
import { addCompletion } from './commands/completion.ts'
import { addConsumers, addDependencies } from './commands/consumers.ts'
import { addDoctor } from './commands/doctor.ts'
import { addDrain } from './commands/drain.ts'
import { addExplain } from './commands/explain.ts'
import { addGroup } from './commands/group.ts'
import { addHelp } from './commands/help.ts'
import { addHolders, addSession } from './commands/holders.ts'
import { addInit } from './commands/init.ts'
import { addInstances } from './commands/instances.ts'
import { addKv } from './commands/kv.ts'
import { addLeader } from './commands/leader.ts'
import { addLeaders } from './commands/leaders.ts'
import { addLease } from './commands/lease.ts'
import { addLock } from './commands/lock.ts'
import { addLocks } from './commands/locks.ts'
import { addLodastack } from './commands/lodastack.ts'
import { addLogin } from './commands/login.ts'
import { addMembers } from './commands/members.ts'
import { addMirror } from './commands/mirror.ts'
import { addNs } from './commands/ns.ts'
import { addProtection } from './commands/protection.ts'
import { addRegister } from './commands/register.ts'
import { addResource } from './commands/resource.ts'
import { addRestore } from './commands/restore.ts'
import { addSearch } from './commands/search.ts'
import { addSentinel } from './commands/sentinel.ts'
import { addServer } from './commands/server.ts'
import { addServices } from './commands/services.ts'
import { addStart } from './commands/start.ts'
import { addTxn } from './commands/txn.ts'
import { addWatch } from './commands/watch.ts'
import { addWhoami } from './commands/whoami.ts'
import { addWork } from './commands/work.ts'
import type { CommandContext } from './context.ts'
import { addHelpTexts } from './help/help-texts.ts'
import { warnAboutOptions } from './options/option-warnings.ts'
import type { ServerModule } from './server-module.ts'

type AddCommand = (
  program: Command,
  context: CommandContext,
  server: ServerModule | undefined,
) => void

const TOPICS: Readonly<Record<string, readonly AddCommand[]>> = {
  'Run a registry': [addStart, addInit, addServer, addAgent],
  Services: [
    addRegister,
    addServices,
    addInstances,
    addWatch,
    addExplain,
    addConsumers,
    addDependencies,
    addDrain,
    addProtection,
    addCancel,
    addMirror,
  ],
  'Locks, leaders and worker groups': [addLock, addLocks, addLeader, addLeaders, addWork, addGroup],
  'Keys and leases': [addKv, addTxn, addLease, addSession, addHolders],
  'Namespaces and resources': [addNs, addResource, addSearch, addLodastack],
  'Alibaba Sentinel': [addSentinel],
  'Operate a cluster': [addMembers, addDoctor, addBackup, addRestore],
  Access: [addLogin, addWhoami, addAccess, addCert, addAudit],
  Help: [addCompletion, addHelp],
}

/** Without `server`, the commands of a node have no options and cannot run. */
export function buildProgram(context: CommandContext, server: ServerModule | undefined): Command {
  const { io, version } = context
  const program = new Command('rollcall')
    .description('A registry for services and resources.')
    .version(version)
    // `register --version` is the version of an instance, not of this program.
    .enablePositionalOptions()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => {
        io.out(text.trimEnd())
      },
      writeErr: (text) => {
        io.err(text.trimEnd())
      },
      // `runProgram` prints all errors.
      outputError: () => {},
    })
  for (const [topic, commands] of Object.entries(TOPICS)) {
    program.commandsGroup(`${topic}:`)
    for (const add of commands) add(program, context, server)
  }
  addHelpTexts(program)
  warnAboutOptions(program, context)
  return program
}
