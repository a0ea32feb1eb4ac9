/**
 * Decides whether a node runs the etcd of the package `rollcall-server`.
 *
 * A new member takes the included etcd, so that equal packages form a cluster whatever else their
 * machines have installed. Only a cluster at another release of etcd makes it try the `PATH` first.
 *
 * A member keeps the etcd that it has used, because a change of etcd's release cannot be undone once
 * all members have made it. So installing the package does not replace an etcd on the `PATH`, and
 * installing an etcd on the `PATH` does not replace the included one.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { realpath, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { releaseOf, type EtcdProgram } from '../../engines/etcd/index.ts'

/** Where to look for the program `etcd`. */
export interface EtcdPlaces {
  /** The value of the environment variable `PATH`. */
  readonly path: string
  /** The folders to search afterwards. */
  readonly folders: readonly string[]
  /** Whether to try the included etcd before these places. */
  readonly prefersIncluded?: (included: EtcdProgram) => boolean
}

interface MemberState {
  readonly hasData: boolean
  /** The etcd release of the cluster that a new member joins, once it is known. */
  readonly joins?: string | undefined
}

/** This empty file is in the data folder, so that it outlives a member that the node replaces. */
const MARKER = 'uses-included-etcd'

export class IncludedEtcd {
  /** Undefined if the installation includes no etcd. */
  readonly program: string | undefined
  readonly #marker: string

  private constructor(program: string | undefined, data: string) {
    this.program = program
    this.#marker = join(data, MARKER)
  }

  /**
   * Looks beside the bundle that contains `moduleFile`. A node does so only at its start, so that it
   * waits for a program that is missing during an upgrade, instead of taking another one.
   */
  static find(moduleFile: string, data: string): IncludedEtcd {
    const program = join(dirname(moduleFile), '../libexec/etcd')
    return new IncludedEtcd(existsSync(program) ? program : undefined, data)
  }

  /** Returns where a member may take its etcd from. `usual` are the places apart from the package. */
  placesFor({ hasData, joins }: MemberState, usual: EtcdPlaces): EtcdPlaces {
    if (this.program === undefined) return usual
    const included = dirname(this.program)
    const hasUsed = existsSync(this.#marker)
    if (hasUsed && (hasData || joins === undefined)) return { path: '', folders: [included] }
    if (hasData) return usual
    return {
      ...usual,
      folders: [...usual.folders, included],
      // Prefer the included etcd only if the node has used it before, or the cluster is not known
      // to run another release. Otherwise, replacing the machines one by one would upgrade the
      // cluster's etcd irreversibly.
      prefersIncluded: ({ version }) =>
        hasUsed || joins === undefined || joins === releaseOf(version),
    }
  }

  /** Records whether the program that the member is about to run is the included one. */
  async remember(program: string): Promise<void> {
    // `etcdBin` may name the included program through a link.
    const real = await realpath(program).catch(() => program)
    if (program !== this.program && real !== this.program) await rm(this.#marker, { force: true })
    else if (!existsSync(this.#marker)) await writeFile(this.#marker, '')
  }
}
