// @ts-check
/**
 * `npm run cluster`: installs and builds, then runs three nodes on this machine, which form a
 * cluster. Their data and logs are in `.rollcall/cluster`. Ctrl-C stops them.
 *
 * The user is invited to stop the leader, so a node that exits is started again after a pause. If a
 * node cannot start, the script prints the end of its log and stops the other nodes.
 *
 * @module
 */
import { spawnSync } from 'node:child_process'
import { closeSync, fstatSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { Child, stopRequests } from './processes/child.mjs'
import { ROOT, StepFailure } from './processes/run-step.mjs'
import { unobtainable } from './programs/provide.mjs'
import { EXPORT_PATH, setUp, setUpPrograms } from './setup.mjs'

const COMMAND = 'packages/cli/bin/rollcall.js'
const FOLDER = '.rollcall/cluster'
const STOP_WITHIN_MS = 15_000
const RESTART_AFTER_MS = 20_000
const POLL_EVERY_MS = 500
const SHOWN_LOG_LINES = 5
const NODES = [1, 2, 3].map((number) => ({
  id: `node0${number}`,
  http: `127.0.0.1:800${number}`,
  raft: `127.0.0.1:810${number}`,
  data: `${FOLDER}/n${number}`,
}))
const ALL = NODES.map(({ http }) => http).join(',')

/** @typedef {(typeof NODES)[number]} ClusterNode */

/** The process ids of the nodes that are ready. @type {Map<ClusterNode, number>} */
const ready = new Map()
const stopping = new AbortController()
const { signal } = stopping

process.exitCode = await runCluster()

async function runCluster() {
  const [advice] = unobtainable(['etcd'])
  if (advice !== undefined) {
    console.error(advice)
    return 1
  }
  try {
    setUp()
    setUpPrograms(['etcd'])
  } catch (error) {
    if (error instanceof StepFailure) return 1
    throw error
  }
  stopRequests().addEventListener('abort', () => {
    stopping.abort()
  })
  mkdirSync(join(ROOT, FOLDER), { recursive: true, mode: 0o700 })
  console.log(`cluster: starting three nodes; their data and logs are in ${FOLDER}`)
  const [codes] = await Promise.all([Promise.all(NODES.map(keepRunning)), guide()])
  return Math.max(...codes)
}

/**
 * Runs a node until the script stops, and returns its exit code.
 *
 * @param {ClusterNode} node
 */
async function keepRunning(node) {
  const logFile = join(ROOT, `${node.data}.log`)
  do {
    const log = openSync(logFile, 'a')
    const logStart = fstatSync(log).size
    const { code } = await runNode(node, log)
    closeSync(log)
    if (signal.aborted) return code ?? 1
    if (!ready.delete(node)) {
      const lines = readFileSync(logFile).toString('utf8', logStart).trimEnd().split('\n')
      console.error(`${node.id} could not start:\n${lines.slice(-SHOWN_LOG_LINES).join('\n')}`)
      stopping.abort()
      return code ?? 1
    }
    console.log(`${node.id} has stopped. It starts again in ${RESTART_AFTER_MS / 1_000} seconds.`)
  } while (await pause(RESTART_AFTER_MS))
  return 0
}

/**
 * @param {ClusterNode} node
 * @param {number} log The descriptor of the log file.
 */
async function runNode(node, log) {
  const options = Object.entries({ ...node, join: ALL })
  const child = new Child({
    args: [COMMAND, 'server', ...options.flatMap(([name, value]) => [`--${name}`, value])],
    env: { ...process.env, ROLLCALL_PARENT_PIPE: '1' },
    stdin: 'pipe',
    stdout: 'pipe',
    stderr: log,
  })
  if (child.stdout) {
    createInterface({ input: child.stdout }).on('line', (line) => {
      console.log(line)
      if (line.startsWith('listening on ')) ready.set(node, child.pid)
    })
  }
  const stop = () => void child.stop({ graceMs: STOP_WITHIN_MS, to: 'leader' })
  signal.addEventListener('abort', stop)
  const end = await child.ended
  signal.removeEventListener('abort', stop)
  return end
}

/** Prints what to try, each time that the cluster has become complete. */
async function guide() {
  let isPrinted = false
  while (await pause(POLL_EVERY_MS)) {
    if (ready.size < NODES.length) isPrinted = false
    else isPrinted ||= printGuide()
  }
}

/** Returns false, and prints nothing, while the cluster could not survive the loss of its leader. */
function printGuide() {
  const args = [COMMAND, 'members', '--json', '--server', ALL]
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' })
  if (status !== 0) return false
  const { members } = /** @type {import('@rollcall/protocol').MemberList} */ (JSON.parse(stdout))
  /** @param {string} role */
  const nodesWith = (role) =>
    NODES.filter(({ id }) => members.find((one) => one.id === id)?.planes.catalog?.role === role)
  const [leader] = nodesWith('leader')
  const [follower, other] = nodesWith('follower')
  if (!leader || !follower || !other) return false
  console.log(`
The cluster is ready, and ${leader.id} is its leader.
dashboard: http://${follower.http}/ui/

To see a failover, run these commands in this folder, in a second terminal:
  ${EXPORT_PATH}
  rollcall kv put greeting hello --server ${leader.http}
  kill ${ready.get(leader)}    # stops the leader
  rollcall members --server ${follower.http}
  rollcall kv get greeting --server ${follower.http}

Watch the page "Cluster" of the dashboard: another node becomes the leader, and
${leader.id} returns after ${RESTART_AFTER_MS / 1_000} seconds. Ctrl-C stops the cluster.
`)
  return true
}

/**
 * Waits, and returns false if the script stops meanwhile.
 *
 * @param {number} ms
 */
function pause(ms) {
  return sleep(ms, true, { signal }).catch(() => false)
}
