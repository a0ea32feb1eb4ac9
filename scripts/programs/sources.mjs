// @ts-check
/**
 * The ways in which the setup gets a program into `.cache`. None of them needs root.
 *
 * @module
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { onPath } from './machine.mjs'

/**
 * @typedef {object} Source
 * @property {string} requirement What the machine must have, for use in a sentence.
 * @property {(machine: import('./machine.mjs').Machine) => boolean} isUsable
 * @property {() => void} [prepare] Writes the files that the command reads.
 * @property {Omit<import('../processes/run-step.mjs').Step, 'name' | 'advice'>} step
 */

const OLDEST_DEBIAN = 12
const ETCD_MODULE = 'go.etcd.io/etcd/server/v3'
/** Without this line, Go would resolve hundreds of modules that etcd does not import. */
const GO_LINE = 'go 1.21'
const ETCD_MAIN = `package main

import (
	"os"

	"${ETCD_MODULE}/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
`

/**
 * @param {'etcd' | 'chromium'} script A script in `debian/`.
 * @param {...string} args
 * @returns {Source}
 */
export function fromDebian(script, ...args) {
  return {
    requirement: `Debian ${OLDEST_DEBIAN} or later with apt`,
    isUsable: (machine) => {
      // Debian's testing and unstable suites have no number.
      const { ID, VERSION_ID = Infinity } = machine.osRelease
      const hasApt = ['apt-get', 'dpkg'].every((name) => onPath(name, machine).length > 0)
      return ID === 'debian' && Number(VERSION_ID) >= OLDEST_DEBIAN && hasApt
    },
    step: {
      doing: 'downloading it from Debian into .cache/',
      command: process.execPath,
      args: ['--import', 'tsx', `scripts/programs/debian/${script}.ts`, ...args],
    },
  }
}

/**
 * @param {string} wanted A package with its version, such as `nodejs=24`.
 * @param {string} prefix The folder for the package and its libraries.
 * @returns {Source}
 */
export function fromConda(wanted, prefix) {
  return {
    requirement: 'micromamba on the PATH',
    isUsable: (machine) => onPath('micromamba', machine).length > 0,
    step: {
      doing: 'downloading it from conda-forge into .cache/',
      command: 'micromamba',
      args: ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', wanted],
    },
  }
}

/**
 * @param {string} wanted A package of the Go module proxy, as `PACKAGE@VERSION`.
 * @param {string} folder The folder for the program.
 * @returns {Source}
 */
export function fromGo(wanted, folder) {
  return {
    requirement: 'Go on the PATH',
    isUsable: (machine) => onPath('go', machine).length > 0,
    step: {
      doing: 'building it with Go in .cache/, which takes some minutes',
      command: 'env',
      args: ['CGO_ENABLED=0', `GOBIN=${folder}`, 'go', 'install', wanted],
    },
  }
}

/**
 * Builds etcd in a small module that imports it. `go install` refuses etcd's own module, because that
 * has `replace` directives.
 *
 * @param {string} moduleVersion
 * @param {string} path The program to write.
 * @returns {Source}
 */
export function etcdFromGo(moduleVersion, path) {
  const folder = dirname(path)
  return {
    requirement: 'Go on the PATH',
    isUsable: (machine) => onPath('go', machine).length > 0,
    prepare: () => {
      mkdirSync(folder, { recursive: true })
      writeFileSync(
        join(folder, 'go.mod'),
        `module etcd\n\n${GO_LINE}\n\nrequire ${ETCD_MODULE} ${moduleVersion}\n`,
      )
      writeFileSync(join(folder, 'main.go'), ETCD_MAIN)
    },
    step: {
      doing: 'building it with Go in .cache/, which takes some minutes',
      command: 'env',
      // Like etcd's own builds, the program is statically linked.
      args: ['CGO_ENABLED=0', 'go', 'build', '-C', folder, '-mod=mod', '-buildvcs=false'],
    },
  }
}
