import { open } from 'node:fs/promises'
import { join } from 'node:path'

/** Returns the path of the etcd database below the data folder of a node. */
export function databaseIn(data: string): string {
  return join(data, 'member/etcd/member/snap/db')
}

/**
 * Changes one bit of `text` in the etcd database below the data folder of a node, so that its first
 * letter has the other case. Free pages may contain the text too, so all occurrences are changed.
 */
export async function damageDatabase(data: string, text: string): Promise<void> {
  await using file = await open(databaseIn(data), 'r+')
  const content = await file.readFile()
  if (!content.includes(text)) throw new Error(`The database in ${data} lacks "${text}".`)
  for (let at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
    await file.write(Buffer.of(content.readUInt8(at) ^ 0x20), 0, 1, at)
  }
}
