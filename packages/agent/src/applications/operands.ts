/**
 * Finds the script among the arguments of an interpreter.
 *
 * The word after an unknown option may be that option's value, and could be a password. After such
 * an option, an argument is therefore accepted only if it names an existing script.
 *
 * @module
 */

import type { Launch } from './projects.ts'

/** The options of an interpreter. Each pattern matches one whole argument. */
export interface Syntax {
  /**
   * Options and subcommands that do not take the next argument as a value. Options of the form
   * `--name=value` need not be listed.
   */
  readonly flags: RegExp
  /** Options whose value is the next argument. */
  readonly valued: RegExp
  /** Options that take the place of a script, such as `-e`, `-m` and `-jar`. */
  readonly final: RegExp
  /** The file names of scripts. */
  readonly script: RegExp
}

/** The first argument that says what to run. */
export interface Operand {
  readonly word: string
  /** True if the word is an option that matches `Syntax.final`. */
  readonly isOption: boolean
  readonly before: readonly string[]
  readonly after: readonly string[]
}

/** Limits the files that are looked up for one process. */
const CANDIDATES_MAX = 16

/** Limits the work for one process. A class path may be longer, but its start is enough. */
const ARGUMENTS_MAX = 1_024
const ARGUMENT_MAX_LENGTH = 4_096

export function bounded(args: readonly string[]): string[] {
  return args.slice(0, ARGUMENTS_MAX).map((word) => word.slice(0, ARGUMENT_MAX_LENGTH))
}

export function findOperand(launch: Launch, syntax: Syntax): Operand | undefined {
  const { args } = launch
  for (let at = 0; at < args.length; at += 1) {
    const word = args[at] ?? ''
    if (syntax.final.test(word)) return { ...operandAt(args, at), isOption: true }
    if (syntax.valued.test(word)) at += 1
    else if (syntax.flags.test(word) || /^--(?:$|[^=]+=)/.test(word)) continue
    else if (word === '-') return undefined
    else if (!word.startsWith('-')) return operandAt(args, at)
    else if (args[at + 1]?.startsWith('-') !== true) return findExisting(launch, syntax, at + 1)
  }
  return undefined
}

/** Returns the first argument at or after the index `from` that names an existing script. */
export function findExisting(
  { args, files }: Launch,
  { script }: Pick<Syntax, 'script'>,
  from = 0,
): Operand | undefined {
  const isScript = (word: string) =>
    script.test(word) ? files.kind(word) === 'file' : files.text(word)?.startsWith('#!') === true
  const at = args.slice(from, from + CANDIDATES_MAX).findIndex(isScript)
  return at < 0 ? undefined : operandAt(args, from + at)
}

/** Returns the value of the first option with one of these names, after a space or `=`. */
export function optionValue(
  args: readonly string[],
  ...names: readonly string[]
): string | undefined {
  for (const [at, word] of args.entries()) {
    if (names.includes(word)) return args[at + 1]
    const name = names.find((one) => word.startsWith(`${one}=`))
    if (name !== undefined) return word.slice(name.length + 1)
  }
  return undefined
}

function operandAt(args: readonly string[], at: number): Operand {
  const word = args[at] ?? ''
  return { word, isOption: false, before: args.slice(0, at), after: args.slice(at + 1) }
}
