/**
 * Driver: writers of etcd in Node.js, each of which waits for the confirmation of a put before the
 * next.
 *
 * @module
 */

import { keyOf } from '../../catalog/workload.ts'
import { input, report } from '../conversation.ts'
import { etcdPuts } from './etcd-puts.ts'
import { repeated, type RepeatedReport } from '../repeated.ts'

interface Writing {
  readonly url: string
  readonly writers: number
  /** The number of keys, which are written in turn. */
  readonly keys: number
  readonly valueBytes: number
  readonly warmUpSeconds: number
  readonly seconds: number
}

const { url, writers, keys, valueBytes, warmUpSeconds, seconds } = input() as Writing
const value = Buffer.alloc(valueBytes, 'x')
const put = etcdPuts(url)
let next = 0

await writeFor(warmUpSeconds)
report('warm', {})
report('written', await writeFor(seconds))
process.exit(0)

function writeFor(duration: number): Promise<RepeatedReport> {
  return repeated({ clients: writers, seconds: duration }, async () => {
    next += 1
    await put(keyOf(next % keys), value)
  })
}
