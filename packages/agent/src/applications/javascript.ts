/**
 * Derives the names of Node.js, Bun and Deno applications.
 *
 * @module
 */

import { findExisting, findOperand, type Operand, type Syntax } from './operands.ts'
import { nameOfProject, nameOfScript, statedName, stemOf, type Launch } from './projects.ts'
import { firstSpecific, isLauncher, joined, setOf } from './words.ts'

const NODE: Syntax = {
  flags:
    /^--(?:(?:no|trace|enable|expose|preserve|use)-[\w-]+|inspect(?:-brk|-wait)?|watch|harmony|experimental-(?:modules|vm-modules|strip-types|transform-types))$/,
  valued:
    /^(?:-r|-C|--(?:require|import|(?:experimental-)?loader|conditions|env-file|watch-path|title|input-type|inspect-port|disable-warning))$/,
  final: /^(?:-e|-p|-pe|-i|--(?:eval|print)(?:=[^]*)?)$/,
  script: /\.[cm]?[jt]sx?$/,
}

const BUN_AND_DENO: Syntax = {
  flags:
    /^(?:run|serve|task|x|-[ANRWEbq]|--(?:(?:allow|deny|no|unstable)-[\w-]+|watch|hot|smol|bun))$/,
  valued: /^(?:-r|-c|--(?:preload|config|import-map|cert|cwd|port|host))$/,
  final: /^(?:eval|repl|-e|-p|--(?:eval|print)(?:=[^]*)?)$/,
  script: NODE.script,
}

/** Packages that run a script given as an argument, as the interpreter does. */
const RUNNERS = setOf('ts-node ts-node-dev tsx babel-node vite-node esno jiti nodemon pm2-runtime')

const MODULES = '/node_modules/'

export function nameOfNode(launch: Launch): string | undefined {
  return nameOfOperand(findOperand(launch, NODE), launch)
}

export function nameOfBunOrDeno(launch: Launch): string | undefined {
  const operand = findOperand(launch, BUN_AND_DENO)
  if (operand === undefined || operand.isOption) return undefined
  const [, specifier] = /^(?:npm|jsr):@?(.*)$/.exec(operand.word) ?? []
  if (specifier !== undefined) return firstSpecific(specifier.split('/').reverse())
  // A URL may contain a token.
  if (operand.word.includes('://')) return undefined
  const isTask = !NODE.script.test(operand.word) && launch.files.kind(operand.word) === undefined
  return isTask ? nameOfProject('.', launch) : nameOfOperand(operand, launch)
}

function nameOfOperand(operand: Operand | undefined, launch: Launch): string | undefined {
  if (operand === undefined || operand.isOption) return undefined
  const path = launch.files.resolve(operand.word)
  const tool = packageOf(path)
  if (RUNNERS.has(tool ?? stemOf(path))) {
    const rest = { ...launch, args: operand.after }
    const script = findExisting(rest, NODE)
    return script ? nameOfScript(script.word, rest) : nameOfProject('.', launch)
  }
  if (tool === undefined) return nameOfScript(operand.word, launch)
  // Combine the names of the project and the package: two projects may use the same package, and
  // one project may run several packages.
  const folder = path.slice(0, path.indexOf(MODULES) + 1)
  if (isLauncher(tool) || isLauncher(stemOf(operand.word))) return nameOfProject('.', launch)
  const project = statedName(folder, launch)
  return project === undefined ? tool : joined(project, tool)
}

/** Returns the installed package that contains a file. */
function packageOf(path: string): string | undefined {
  const at = path.lastIndexOf(MODULES)
  if (at < 0) return undefined
  const [first = '', second = ''] = path.slice(at + MODULES.length).split('/')
  if (first === '.bin') return second
  return first.startsWith('@') ? (firstSpecific([second, first.slice(1)]) ?? second) : first
}
