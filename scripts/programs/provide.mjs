// @ts-check
/**
 * Provides the programs that tests and the packages need, and explains how to get those that it cannot provide.
 *
 * @module
 */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { StepFailure, runStep } from '../processes/run-step.mjs'
import { lockSetup } from '../processes/setup-lock.mjs'
import { findChromium } from './chromium.mjs'
import { ETCD_SOURCES, etcdAt, etcdPath, findEtcdUnderTest } from './etcd.mjs'
import { THIS_MACHINE } from './machine.mjs'
import { NFPM_PACKAGE, nfpmPath } from './nfpm.mjs'
import { NODES, nodeOf, prefixOf } from './node-versions.mjs'
import { etcdFromGo, fromConda, fromDebian, fromGo } from './sources.mjs'

/**
 * @typedef {import('./machine.mjs').Machine} Machine
 * @typedef {import('./etcd.mjs').EtcdRelease} EtcdRelease
 * @typedef {import('./node-versions.mjs').NodeName} NodeName
 * @typedef {'etcd' | 'chromium' | 'nfpm' | `etcd-${EtcdRelease}` | NodeName} ProgramName
 *
 * @typedef {object} Program
 * @property {ProgramName} name
 * @property {() => boolean} isPresent
 * @property {import('./sources.mjs').Source} source
 * @property {Installation} [installation] Set if a program that the user has installed will do.
 *
 * @typedef {object} Installation
 * @property {string} what
 * @property {string} from
 * @property {string} variable The environment variable that names the installed program.
 */

/**
 * Returns advice for each program that is missing and that this machine cannot get. It downloads
 * nothing, so a command can call it before any slow work.
 *
 * @param {readonly string[]} names
 * @returns {string[]}
 */
export function unobtainable(names, machine = THIS_MACHINE) {
  const programs = programsOn(machine)
  return [...new Set(names)].flatMap((name) => {
    const program = programs.find((one) => one.name === name)
    if (program) return program.isPresent() ? [] : (obstacleTo(program, machine) ?? [])
    return `There is no program "${name}". There are: ${programs.map((one) => one.name).join(', ')}.`
  })
}

/**
 * Downloads or builds the missing programs. Prints advice for each program that it cannot get, and
 * returns whether all are present. A download from Debian needs the packages of npm.
 *
 * @param {readonly string[]} names
 */
export function provide(names, machine = THIS_MACHINE) {
  const advice = unobtainable(names, machine)
  for (const line of advice) console.error(line)
  const results = programsOn(machine)
    .filter((program) => names.includes(program.name) && obstacleTo(program, machine) === undefined)
    .map((program) => program.isPresent() || obtain(program, machine))
  return advice.length === 0 && results.every(Boolean)
}

/**
 * Returns whether the program is present afterwards.
 *
 * @param {Program} program
 * @param {Machine} machine
 */
function obtain(program, machine) {
  const { name, source } = program
  const advice = adviceFor(program, `This step needs ${source.requirement}, and the network.`)
  // One lock for all programs, since two names can stand for the same download.
  const release = lockSetup(join(machine.cache, 'download-lock'))
  try {
    // Another command may have got the program while this one waited.
    if (program.isPresent()) return true
    source.prepare?.()
    runStep({ name, advice, ...source.step })
  } catch (error) {
    if (error instanceof StepFailure) return false
    throw error
  } finally {
    release()
  }
  if (program.isPresent()) return true
  console.error(adviceFor(program, `The ${name} in .cache/ does not run on this machine.`))
  return false
}

/**
 * Returns why the setup cannot get the program if it is missing, or undefined if the setup can.
 *
 * @param {Program} program
 * @param {Machine} machine
 */
function obstacleTo(program, machine) {
  const { name, source, installation } = program
  const named = installation && machine.env[installation.variable]
  if (installation && named) {
    return `${installation.variable} is "${named}", which is not the path of ${installation.what}. Correct or unset this variable.`
  }
  if (source.isUsable(machine)) return undefined
  return adviceFor(
    program,
    `${name} is missing, and getting it automatically needs ${source.requirement}.`,
  )
}

/**
 * @param {Program} program
 * @param {string} problem
 */
function adviceFor({ installation }, problem) {
  if (!installation) return problem
  const { what, from, variable } = installation
  return `${problem} Install ${what} with your package manager or from ${from}, and put it on the PATH or set ${variable} to its path.`
}

/**
 * @param {Machine} machine
 * @returns {Program[]}
 */
function programsOn(machine) {
  const releases = /** @type {EtcdRelease[]} */ (Object.keys(ETCD_SOURCES))
  return [
    {
      name: 'etcd',
      isPresent: () => findEtcdUnderTest(machine) !== undefined,
      // The etcd 3.4 of Debian 12 is outdated, and `doctor` warns about it.
      source: etcdRelease('3.5', machine).source,
      installation: {
        what: 'etcd 3.4 or later',
        from: 'https://github.com/etcd-io/etcd/releases',
        variable: 'ROLLCALL_ETCD_BIN',
      },
    },
    {
      name: 'chromium',
      isPresent: () => findChromium(machine) !== undefined,
      source: fromDebian('chromium'),
      installation: {
        what: 'Chromium or Chrome',
        from: 'https://googlechromelabs.github.io/chrome-for-testing/',
        variable: 'CHROMIUM',
      },
    },
    ...releases.map((release) => etcdRelease(release, machine)),
    ...NODES.map((name) => nodeVersion(name, machine)),
    {
      name: 'nfpm',
      isPresent: () => existsSync(nfpmPath(machine)),
      source: fromGo(NFPM_PACKAGE, dirname(nfpmPath(machine))),
    },
  ]
}

/**
 * @param {EtcdRelease} release
 * @param {Machine} machine
 * @returns {Program}
 */
function etcdRelease(release, machine) {
  const origin = ETCD_SOURCES[release]
  const path = etcdPath(release, machine)
  return {
    name: `etcd-${release}`,
    isPresent: () => etcdAt(path) !== undefined,
    source:
      'suite' in origin ? fromDebian('etcd', origin.suite) : etcdFromGo(origin.moduleVersion, path),
  }
}

/**
 * @param {NodeName} name
 * @param {Machine} machine
 * @returns {Program}
 */
function nodeVersion(name, machine) {
  return {
    name,
    isPresent: () => existsSync(nodeOf(name, machine)),
    source: fromConda(name.replace('node-', 'nodejs='), prefixOf(name, machine)),
  }
}
