/**
 * Finds the tests that would do exactly the same in the long run as in `npm test`.
 *
 * A test depends on the run if it uses a run-dependent import, either directly or through any chain
 * of constants and functions in its file. The analysis compares only names, and keeps a test whenever
 * it is unsure. So a mistake repeats a test, and does not lose it.
 *
 * Tests may share a server, but a test must not need the results of the tests before it.
 *
 * @module
 */

import { parseSync, Visitor, type ESTree } from 'vite'

/**
 * The exports whose behaviour depends on the run, besides those of `fast-check`, whose seed does.
 * `test-runs.test.ts` fails if a helper module has another one.
 */
export const RUN_DEPENDENT_EXPORTS: readonly string[] = [
  'byRun',
  'inLongRun',
  'testSeed',
  'runEngineContract',
  'machineCalls',
]

/** A statement of a file, or of the callback of a `describe`. */
interface Statement extends ESTree.Span {
  readonly kind: 'test' | 'suite' | 'declaration' | 'other'
  readonly declared: readonly string[]
  /** All identifiers in the statement, in order. */
  readonly used: readonly string[]
  /** The statements in the callback of a suite. Empty if the suite can only be kept as a whole. */
  readonly body: readonly Statement[]
}

type Node = ESTree.Directive | ESTree.Statement

/**
 * Returns the source of a test file without the tests that do not depend on the run. The remaining
 * code keeps its lines and columns. A file in which no test is found to depend on the run is unchanged.
 */
export function withoutRepeatedTests(source: string): string {
  const { program, errors } = parseSync('file.test.ts', source)
  if (errors.length > 0) return source
  const statements = program.body.map((node) => statementOf(node, program))
  const imported = program.body.flatMap(runDependentImportsOf)
  return repeatedIn(statements, new Set([...RUN_DEPENDENT_EXPORTS, ...imported])).reduce(
    (text, { start, end }) =>
      text.slice(0, start) + text.slice(start, end).replace(/[^\n]/g, ' ') + text.slice(end),
    source,
  )
}

/** Returns the tests and suites of a block that the long run can omit. */
function repeatedIn(block: readonly Statement[], outerNames: ReadonlySet<string>): Statement[] {
  const names = runDependentNamesIn(block, outerNames)
  const dependsOnRun = ({ used }: Statement): boolean => used.some((name) => names.has(name))
  const tests = block.filter(({ kind }) => kind === 'test' || kind === 'suite')
  // A hook, a loop or an assignment may pass a run-dependent value to any test.
  const mayAffectAll = block.some((one) => one.kind === 'other' && dependsOnRun(one))
  if (mayAffectAll || !tests.some(dependsOnRun)) return []
  return tests.flatMap((test) => (dependsOnRun(test) ? repeatedIn(test.body, names) : [test]))
}

/** Adds the names that a block declares with the help of a run-dependent name. */
function runDependentNamesIn(
  block: readonly Statement[],
  known: ReadonlySet<string>,
): ReadonlySet<string> {
  const derived = block
    .filter(({ used }) => used.some((name) => known.has(name)))
    .flatMap(({ declared }) => declared)
  const names = new Set([...known, ...derived])
  return names.size === known.size ? names : runDependentNamesIn(block, names)
}

/** Returns the local names of the run-dependent imports of a statement. */
function runDependentImportsOf(node: Node): string[] {
  if (node.type !== 'ImportDeclaration') return []
  return node.specifiers.flatMap((specifier) => {
    const imported = specifier.type === 'ImportSpecifier' ? specifier.imported : undefined
    const dependsOnRun =
      node.source.value === 'fast-check' ||
      (imported?.type === 'Identifier' && RUN_DEPENDENT_EXPORTS.includes(imported.name))
    return dependsOnRun ? [specifier.local.name] : []
  })
}

function statementOf(node: Node, program: ESTree.Program): Statement {
  const identifiers = identifiersIn(node, program)
  const namesIn = ({ start, end }: ESTree.Span): string[] =>
    identifiers.filter((one) => one.start >= start && one.start < end).map(({ name }) => name)
  const base = { start: node.start, end: node.end, used: namesIn(node), declared: [], body: [] }
  const patterns = declaredPatternsOf(node)
  if (patterns) return { ...base, kind: 'declaration', declared: patterns.flatMap(namesIn) }
  if (node.type !== 'ExpressionStatement' || node.expression.type !== 'CallExpression') {
    return { ...base, kind: 'other' }
  }
  const { callee, arguments: args } = node.expression
  const calleeNames = namesIn(callee)
  const called = identifiers.find(({ start }) => start === callee.start)?.name
  if (called === 'test' || called === 'inLongRun') return { ...base, kind: 'test' }
  if (called !== 'describe') return { ...base, kind: 'other' }
  // Rows, options or a computed title of a suite may concern all of its tests.
  const isPlain = calleeNames.length === 1 && args[0]?.type === 'Literal'
  const body = isPlain ? statementsOfCallback(args[1]) : []
  return { ...base, kind: 'suite', body: body.map((inner) => statementOf(inner, program)) }
}

/** Returns the parts of a declaration that contain its new names; undefined for other statements. */
function declaredPatternsOf(node: Node): ESTree.Span[] | undefined {
  if (node.type === 'VariableDeclaration') return node.declarations.map(({ id }) => id)
  if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration') {
    return node.id ? [node.id] : []
  }
  const hasNoCode = ['ImportDeclaration', 'TSTypeAliasDeclaration', 'TSInterfaceDeclaration']
  return hasNoCode.includes(node.type) ? [] : undefined
}

function statementsOfCallback(callback: ESTree.Argument | undefined): readonly Node[] {
  if (callback?.type !== 'ArrowFunctionExpression') return []
  return callback.body.type === 'BlockStatement' ? callback.body.body : []
}

function identifiersIn(node: Node, program: ESTree.Program): { name: string; start: number }[] {
  const found: { name: string; start: number }[] = []
  const visitor = new Visitor({ Identifier: ({ name, start }) => void found.push({ name, start }) })
  visitor.visit({ ...program, body: [node] })
  return found
}
