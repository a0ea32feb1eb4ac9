/**
 * Builds the tree of all commands, grouped by the topics of the help.
 *
 * @module
 */

import { Command } from 'commander'
import { addAccess } from './commands/access/access.ts'
import { addAudit } from './commands/access/audit.ts'
import { addCert } from './commands/access/cert.ts'
import { addLogin } from './commands/access/login.ts'
import { addWhoami } from './commands/access/whoami.ts'
import { addBackup } from './commands/cluster/backup.ts'
import { addDoctor } from './commands/cluster/doctor.ts'
import { addMembers } from './commands/cluster/members.ts'
import { addRestore } from './commands/cluster/restore.ts'
import { addCompletion } from './commands/completion.ts'
import { addGroup } from './commands/coordination/group.ts'
import { addLeader, addLeaders } from './commands/coordination/leader.ts'
import { addLock, addLocks } from './commands/coordination/lock.ts'
import { addWork } from './commands/coordination/work.ts'
import { addHolders, addSession } from './commands/keys/holders.ts'
import { addKv } from './commands/keys/kv.ts'
import { addLease } from './commands/keys/lease.ts'
import { addTxn } from './commands/keys/txn.ts'
import { addRegister } from './commands/register/register.ts'
import { addLodastack } from './commands/resources/lodastack.ts'
import { addNs } from './commands/resources/ns.ts'
import { addResource } from './commands/resources/resource.ts'
import { addSearch } from './commands/resources/search.ts'
import { addAgent } from './commands/run/agent.ts'
import { addInit } from './commands/run/init.ts'
import { addServer } from './commands/run/server.ts'
import { addStart } from './commands/run/start.ts'
import { addSentinel } from './commands/sentinel/sentinel.ts'
import { addConsumers, addDependencies } from './commands/services/consumers.ts'
import { addCancel, addDrain } from './commands/services/drain.ts'
import { addChanges } from './commands/services/changes.ts'
import { addExplain } from './commands/services/explain.ts'
import { addInstances } from './commands/services/instances.ts'
import { addMirror } from './commands/mirror/mirror.ts'
import { addProtection } from './commands/services/protection.ts'
import { addServices } from './commands/services/services.ts'
import { addWatch } from './commands/services/watch.ts'
import { addWeight } from './commands/services/weight.ts'
import { addVersion } from './commands/version.ts'
import type { CommandContext } from './context.ts'
import { addHelp, addHelpTexts } from './help/help.ts'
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
    addChanges,
    addConsumers,
    addDependencies,
    addDrain,
    addWeight,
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
  Help: [addCompletion, addVersion, addHelp],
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
