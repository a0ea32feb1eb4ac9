/**
 * Derives the names of Ruby, PHP, Perl, .NET, Erlang and shell applications.
 *
 * @module
 */

import { findOperand, optionValue, type Syntax } from './operands.ts'
import { nameOfProject, nameOfScript, stemOf, type Launch } from './projects.ts'
import { firstSpecific } from './words.ts'

const RUBY: Syntax = {
  flags: /^-(?:[wdvS]+|W.*|[IrCE].+|-(?:[ym]?jit|(?:en|dis)able-[\w-]+))$/,
  valued: /^-[IrCE]$/,
  final: /^-[wdvnpal]*e/,
  script: /\.r[bu]$/,
}

const PHP: Syntax = {
  flags: /^-(?:[nqfHC]|[dcz].+)$/,
  valued: /^-[dczt]$/,
  final: /^-[rRBEaS]/,
  script: /\.(?:php|phar)$/,
}

export const PERL: Syntax = {
  flags: /^-(?:[wWXtTsSU]+|[wWXtT]*[IMmC].+)$/,
  valued: /^-I$/,
  final: /^-[wWXtTnpla]*[eE]/,
  script: /\.(?:pl|psgi)$/,
}

export const DOTNET: Syntax = {
  flags: /^exec$/,
  valued:
    /^--(?:runtimeconfig|depsfile|additionalprobingpath|additional-deps|fx-version|roll-forward)$/,
  final: /^(?:run|watch)$/,
  script: /\.(?:dll|exe)$/,
}

export const SHELL: Syntax = {
  flags: /^(?:[-+][abefhlmnuvxBCEHPT]+|--(?:login|norc|noprofile|posix))$/,
  valued: /^(?:[-+][a-zA-Z]*[oO]|--rcfile|--init-file)$/,
  final: /^-[a-zA-Z]*[cs][a-zA-Z]*$/,
  script: /\.(?:ba|z|k)?sh$/,
}

export function nameOfRuby(launch: Launch): string | undefined {
  const operand = findOperand(launch, RUBY)
  if (operand === undefined || operand.isOption) return undefined
  const [command, ...args] = operand.after
  const isBundled = /^bundler?[\d.]*$/.test(stemOf(operand.word)) && command === 'exec'
  if (!isBundled) return nameOfScript(operand.word, launch)
  const program = findOperand({ ...launch, args }, RUBY)
  return program?.isOption === false ? nameOfScript(program.word, launch) : undefined
}

export function nameOfPhp(launch: Launch): string | undefined {
  const operand = findOperand(launch, PHP)
  if (operand?.word.startsWith('-S') !== true) return nameOfPlain(launch, PHP)
  // The script of PHP's built-in server is only a router, often a framework's, so use the project.
  return nameOfProject(optionValue(launch.args, '-t') ?? '.', launch)
}

/** Returns the name of the release, of the node, or of the module that is started. */
export function nameOfBeam(launch: Launch): string | undefined {
  const end = launch.args.indexOf('-extra')
  const args = end < 0 ? launch.args : launch.args.slice(0, end)
  const boot = optionValue(args, '-boot') ?? ''
  const release = boot.lastIndexOf('/releases/')
  const node = optionValue(args, '-sname', '-name')?.split('@')[0] ?? ''
  const module =
    optionValue(args, '-s', '-run')?.replace(/^(?:elixir|iex|escript|user_drv)$/, '') ?? ''
  return (
    (release < 0 ? undefined : nameOfProject(boot.slice(0, release), launch)) ??
    firstSpecific([node, module]) ??
    nameOfProject('.', launch)
  )
}

/** Names an application after its script, for interpreters that need no special rules. */
export function nameOfPlain(launch: Launch, syntax: Syntax): string | undefined {
  const operand = findOperand(launch, syntax)
  return operand?.isOption === false ? nameOfScript(operand.word, launch) : undefined
}
