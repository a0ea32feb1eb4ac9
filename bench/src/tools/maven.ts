/**
 * Builds a small Java program of this checkout in `.cache/java`, with jars from Maven Central.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { cachedFolder } from '../../../scripts/programs/cached-folder.ts'

/** Spring Boot 2, which some tests run, cannot read the class files of Java 25. */
const JAVAC_OPTIONS = ['-parameters', '--release', '17']

/**
 * Returns the class path of a folder with a `pom.xml` and Java files. `options` are Maven's, such
 * as `-Pprofile`. Builds only if the files or the options have changed.
 */
export async function buildJava(source: string, options: readonly string[] = []): Promise<string> {
  const files = (await readdir(source)).sort().map((name) => join(source, name))
  const hash = createHash('sha256').update([...JAVAC_OPTIONS, ...options].join(' '))
  for (const file of files) hash.update(await readFile(file))
  const name = `java/${basename(source)}-${hash.digest('hex').slice(0, 12)}`
  const folder = await cachedFolder(name, async (fresh) => {
    const jars = ['dependency:copy-dependencies', `-DoutputDirectory=${fresh}/jars`]
    await run('mvn', ['-B', '-q', '-f', join(source, 'pom.xml'), ...options, ...jars])
    const java = files.filter((file) => file.endsWith('.java'))
    await run('javac', [...JAVAC_OPTIONS, '-cp', `${fresh}/jars/*`, '-d', `${fresh}/own`, ...java])
  })
  return `${folder}/own:${folder}/jars/*`
}

async function run(program: string, args: readonly string[]): Promise<void> {
  await promisify(execFile)(program, args).catch((cause: { code?: unknown; stdout?: string }) => {
    const isMissing = cause.code === 'ENOENT'
    const why = isMissing ? 'Install Maven 3.10 and the JDK of Java 25.' : cause.stdout
    throw new Error(`Could not run ${program}. ${why}`, { cause })
  })
}
