/**
 * Names and finds the catalogs that a node has given up in favour of the catalog of other nodes.
 * Each stays in the node's data folder, and `doctor` reports it until an operator moves or deletes
 * it.
 *
 * @module
 */

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { unlessRefused } from '@rollcall/runtime'

/** `backup`: a backup file. `unsaved`: the folder of a member whose backup has failed. */
type Form = 'backup' | 'unsaved'

const NAME = /^catalog-\d{8}T\d{6}Z\.(?:backup|unsaved)$/

/** Returns a time as it appears in the names of files. */
export function fileTime(wallMs: number): string {
  return new Date(wallMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')
}

export function givenUpPath(folder: string, time: string, form: Form): string {
  return join(folder, `catalog-${time}.${form}`)
}

/** Reports each catalog that the node has given up. `folder` is the data folder of the node. */
export async function givenUpRisks(folder: string): Promise<string[]> {
  const names = (await unlessRefused(readdir(folder))) ?? []
  return names
    .filter((name) => NAME.test(name))
    .toSorted()
    .map((name) => {
      const path = join(folder, name)
      const remedy = name.endsWith('.backup')
        ? `They are in the backup ${path}; restore it into a separate node, and copy what you need. Then move the file out of the data folder, or delete it.`
        : `The backup has failed, as the log explains, so they are only in the etcd data in ${path}. Move that folder out of the data folder, or delete it if you do not need them.`
      return `This node has given up its catalog for the catalog of other nodes, which may lack some writes that this node had acknowledged. ${remedy}`
    })
}
