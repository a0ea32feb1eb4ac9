/**
 * The answers of this protocol: `{success, code, msg, data}`. The HTTP status is 200 unless the
 * caller lacks a right or has reached a limit.
 *
 * @module
 */

import { escapeName, originalName } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import type { ListedMachine, SentinelApp, SentinelDirectory } from '../../operations/index.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import { jsonListPieces, streamOf } from '../shared/answers/long-text.ts'

/** The code of invalid requests. */
const INVALID = -1

export function succeed(reply: FastifyReply, data: unknown = null): FastifyReply {
  return reply
    .type(JSON_TYPE)
    .send(JSON.stringify({ success: true, code: 0, msg: 'success', data }))
}

export function fail(reply: FastifyReply, msg: string, code = INVALID): FastifyReply {
  return reply.type(JSON_TYPE).send(JSON.stringify({ success: false, code, msg, data: null }))
}

/** Returns the names of all applications as their clients send them, sorted. */
export function appNames(directory: SentinelDirectory): readonly string[] {
  return directory.names().map(originalName).sort()
}

/** Streams all applications with their machines, so that the answer is never whole in memory. */
export function sendApps(
  reply: FastifyReply,
  directory: SentinelDirectory,
  clock: Clock,
): FastifyReply {
  const encode = (name: string): string => {
    const app = directory.find(escapeName(name))
    return app ? JSON.stringify(presentApp(app)) : ''
  }
  const around = ['{"success":true,"code":0,"msg":"success","data":[', ']}'] as const
  const pieces = jsonListPieces(appNames(directory), encode, around)
  return reply.code(200).type(JSON_TYPE).send(streamOf(clock, pieces))
}

export function presentMachine(machine: ListedMachine) {
  const { app, hostname, ip, port, lastHeartbeatMs, isHealthy, version } = machine
  return {
    app: originalName(app),
    hostname,
    ip,
    port,
    // In Sentinel, this is when the client sent the heartbeat. The registry does not replicate that
    // time.
    heartbeatVersion: lastHeartbeatMs,
    lastHeartbeat: lastHeartbeatMs,
    healthy: isHealthy,
    version,
  }
}

/**
 * Presents an application. `dead` is always false, since the registry removes whatever would count
 * as dead.
 */
function presentApp({ app, machines, isShown }: SentinelApp) {
  return {
    app: originalName(app),
    appType: machines[0]?.appType ?? 0,
    machines: machines.map((machine) => {
      return { ...presentMachine(machine), appType: machine.appType, dead: false }
    }),
    shown: isShown,
    dead: false,
  }
}
