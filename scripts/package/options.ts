/**
 * The command line of `npm run package`.
 *
 * @module
 */

import { parseArgs } from 'node:util'
import { FORMATS, type Format } from './editions.ts'
import { PackagingError } from './tools.ts'

export interface Options {
  readonly formats: readonly Format[]
  readonly revision: string
  /** `NAME <ADDRESS>`. The project has no address, so the default is only a name. */
  readonly maintainer: string
  /** The folder for the packages. */
  readonly out: string
}

const USAGE = `Usage: npm run package -- [--out FOLDER] [--revision NUMBER] [--maintainer 'NAME <ADDRESS>'] [${FORMATS.join('] [')}]`
const OPTIONS = {
  out: { type: 'string', default: 'dist-packages' },
  revision: { type: 'string', default: '1' },
  maintainer: { type: 'string' },
} as const
const MAINTAINER = /^[^\s<>][^<>\p{Cc}]* <[^\s<>@]+@[^\s<>@]+>$/u

/** Throws a `PackagingError` with the usage if an argument is wrong. */
export function parseOptions(args: readonly string[]): Options {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      options: OPTIONS,
      allowPositionals: true,
    })
    const unknown = positionals.find((word) => !FORMATS.some((format) => format === word))
    if (unknown !== undefined) throw new Error(`There is no format "${unknown}".`)
    if (!/^[1-9]\d*$/.test(values.revision)) throw new Error('The revision is a number from 1.')
    if (values.maintainer !== undefined && !MAINTAINER.test(values.maintainer))
      throw new Error('The maintainer is a name, and an email address in angle brackets.')
    const formats = FORMATS.filter((one) => positionals.length === 0 || positionals.includes(one))
    return { ...values, formats, maintainer: values.maintainer ?? 'The Rollcall authors' }
  } catch (error) {
    throw new PackagingError(`${(error as Error).message}\n${USAGE}`, { cause: error })
  }
}
