/**
 * The options with which a worker thread starts without the modules that the process has preloaded.
 *
 * By default, Node.js runs the modules of `--require` and `--import` again in each thread. That fails
 * for a module that opens a port, as monitoring agents do.
 *
 * @module
 */

export interface ThreadOptions {
  readonly execArgv: string[]
  readonly env: Record<string, string | undefined>
}

/**
 * The options of Node.js that each thread has for itself, and that matter to our threads. Node.js
 * refuses a list with options of V8 or of the whole process, and applies those to all threads anyway.
 */
const OF_THREADS: readonly RegExp[] = [
  /^--(tls-m(in|ax)-|tls-keylog|trace-tls|dns-result-order|conditions)/,
  /^--((no|trace|redirect)-warnings|disable-warning|no-deprecation|enable-source-maps)/,
  /^--((experimental-)?permission|allow-(fs|net)|preserve-symlinks|heapsnapshot-near-heap-limit)/,
]
/** Under Yarn's Plug'n'Play, a thread cannot load any file without these modules. */
const YARN_LOADER = /\.pnp\.(cjs|loader\.mjs)$/

/** Returns the options for `new Worker`, given those of the process. */
export function threadOptions({ execArgv, env }: ThreadOptions): ThreadOptions {
  const { NODE_OPTIONS: variable = '', ...others } = env
  const options = withValues([...wordsOf(variable), ...execArgv])
  return { execArgv: options.filter(isNeeded).flat(), env: others }
}

/** Whether the process has preloaded a module with `--require`. */
export function requiresModules({ execArgv, env }: ThreadOptions): boolean {
  const words = [...wordsOf(env['NODE_OPTIONS'] ?? ''), ...execArgv]
  return words.some((word) => /^(?:-r|--require)(?:=|$)/.test(word))
}

function isNeeded(option: readonly string[]): boolean {
  // Node.js accepts underscores in the name of an option.
  const text = option.join('=').replaceAll('_', '-')
  return OF_THREADS.some((name) => name.test(text)) || YARN_LOADER.test(text)
}

/** Splits `NODE_OPTIONS` at spaces outside of double quotes, in which a backslash escapes. */
function wordsOf(variable: string): readonly string[] {
  const words = variable.match(/(?:"(?:\\.|[^"\\])*"|[^ "])+/g) ?? []
  const unquote = (_: string, quoted: string): string => quoted.replaceAll(/\\(.)/g, '$1')
  return words.map((word) => word.replaceAll(/"((?:\\.|[^"\\])*)"/g, unquote))
}

/** Groups each option with the value that follows it as a separate word. */
function withValues(words: readonly string[]): readonly string[][] {
  const options: string[][] = []
  for (const word of words) {
    if (word.startsWith('-')) options.push([word])
    else options.at(-1)?.push(word)
  }
  return options
}
