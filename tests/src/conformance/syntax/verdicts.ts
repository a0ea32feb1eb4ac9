/**
 * The verdicts of Spring Boot's loaders and of Rollcall's syntax check on the same files.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { syntaxFaultOf } from '@rollcall/protocol/syntax'
import { buildJava } from '../../../../bench/src/tools/maven.ts'

export interface Sample {
  readonly format: 'yaml' | 'properties'
  readonly content: string | Buffer
}

export interface Verdicts extends Sample {
  /** Why Spring refuses the file, or undefined if it loads the file. */
  readonly spring: string | undefined
  /** Why a strict rule refuses the file. */
  readonly rollcall: string | undefined
}

/** Starts one JVM for all samples. `SPRING_BOOT=3.2.12` selects another version. */
export async function verdictsOf(samples: readonly Sample[]): Promise<Verdicts[]> {
  const version = process.env['SPRING_BOOT']
  const options = version ? [`-Dboot=${version}`] : []
  const classPath = await buildJava(join(import.meta.dirname, 'loaders'), options)
  const input = samples
    .map(({ format, content }) => `${format} ${Buffer.from(content).toString('base64')}\n`)
    .join('')
  const output = execFileSync('java', ['-cp', classPath, 'Verdicts'], { input, maxBuffer: 2 ** 29 })
  const lines = Array.from(output.toString().matchAll(/^verdict (.*)/gm), ([, verdict]) => verdict)
  if (lines.length !== samples.length)
    throw new Error(`Spring gave ${lines.length} verdicts for ${samples.length} files.`)
  return samples.map((sample, index) => ({
    ...sample,
    spring: lines[index] === 'loaded' ? undefined : lines[index],
    rollcall: syntaxFaultOf(sample.format, Buffer.from(sample.content), { isStrict: true })?.reason,
  }))
}

export function isDisputed({ spring, rollcall }: Verdicts): boolean {
  return (spring === undefined) !== (rollcall === undefined)
}
