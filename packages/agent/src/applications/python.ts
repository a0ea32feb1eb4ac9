/**
 * Derives the names of Python applications, including those that run in an application server.
 *
 * @module
 */

import { posix } from 'node:path'
import { findExisting, findOperand, optionValue, type Syntax } from './operands.ts'
import { nameOfProject, nameOfScript, stemOf, type Launch } from './projects.ts'
import { isLauncher, isSpecific, withRole } from './words.ts'

// Short options may be joined, and the last one may have its value attached: `-uBmorders`.
const PYTHON: Syntax = {
  flags: /^-(?:[bBdEiIOPqRsSuvx]+|[bBdEiIOPqRsSuvx]*[WX].+)$/,
  valued: /^(?:-[bBdEiIOPqRsSuvx]*[WX]|--check-hash-based-pycs)$/,
  final: /^-[bBdEiIOPqRsSuvx]*[cm]/,
  script: /\.(?:py[cz]?|pex)$/,
}

const MODULE = /^[A-Za-z_][\w.]{0,200}$/

/** `orders.wsgi`, `orders.main:app` or `orders:create_app()`. */
const APPLICATION = /^([A-Za-z_][\w.]{0,200})(?::[A-Za-z_][\w.]*(?:\([^]*\))?)?$/

/** Servers whose only operand is the application. */
const SERVERS = /^(?:gunicorn|uvicorn|hypercorn|daphne|granian|waitress(?:-serve)?|sanic)$/

export function nameOfPython(launch: Launch): string | undefined {
  const operand = findOperand(launch, PYTHON)
  if (operand === undefined) return undefined
  const { word, after, isOption } = operand
  if (!isOption) {
    // `python3 /usr/lib/python3/dist-packages/uvicorn/__main__.py`
    const program = stemOf(word.replace(/\/__main__\.py$/, ''))
    if (!isLauncher(program)) return nameOfScript(word, launch)
    return nameOfServed(program, { ...launch, args: after })
  }
  const [, attached] = /^-[^cm]*m(.*)$/.exec(word) ?? []
  if (attached === undefined) return undefined
  const [module = '', ...args] = attached === '' ? after : [attached, ...after]
  if (isLauncher(module)) return nameOfServed(module, { ...launch, args })
  if (module === 'http.server') return 'http-server'
  return MODULE.test(module) ? nameOfModule(module, '.', launch) : undefined
}

/** Names an application that runs in uWSGI, which is a separate program that embeds Python. */
export function nameOfUwsgi(launch: Launch): string | undefined {
  const { args } = launch
  const file =
    optionValue(args, '--wsgi-file', '--ini') ?? findExisting(launch, { script: /\.ini$/ })?.word
  const path = file?.replace(/:.*$/, '')
  return (path === undefined ? path : nameOfScript(path, launch)) ?? nameOfServed('uwsgi', launch)
}

/** Reads the title `gunicorn: master [orders.wsgi:app]`, to which Airflow adds a prefix. */
export function nameOfGunicornTitle(title: string, launch: Launch): string | undefined {
  const module = /\bgunicorn: \w+ \[([\w.-]+)[:\]]/.exec(title)?.[1]
  return module === undefined ? undefined : nameOfModule(module, '.', launch)
}

function nameOfServed(server: string, launch: Launch): string | undefined {
  const { args, files } = launch
  // Gunicorn and uWSGI have already changed to the folder of `--chdir`.
  const given = optionValue(args, '--app-dir', '--pythonpath') ?? '.'
  const folder = files.kind(given) === 'folder' ? given : '.'
  const module = servedModule(server, folder, launch)
  if (module !== undefined) return nameOfModule(module, folder, launch)
  const isConfig = (at: number) => /^(?:-c|--config)$/.test(args[at - 1] ?? '')
  const rest = { ...launch, args: args.filter((_, at) => !isConfig(at)) }
  const script = findExisting(rest, PYTHON)
  return script ? nameOfScript(script.word, launch) : nameOfProject(folder, launch)
}

function servedModule(server: string, folder: string, launch: Launch): string | undefined {
  const { args, files } = launch
  const moduleOf = (word = '') => APPLICATION.exec(word)?.[1]?.replace(/\.py$/, '')
  if (!SERVERS.test(server)) {
    const options = server === 'uwsgi' ? ['-w', '--module', '--wsgi'] : ['-A', '--app']
    return moduleOf(optionValue(args, ...options))
  }
  const exists = (module: string) => {
    const path = posix.join(folder, module.replaceAll('.', '/'))
    return [`${path}.py`, `${path}/__init__.py`].some((file) => files.kind(file) === 'file')
  }
  // The value of an option, such as `user:password`, can look like an application. After an option,
  // accept a word only if its module exists.
  const found = args.find((word, at) => {
    const module = moduleOf(word)
    if (module === undefined || !/[:.]/.test(word) || word.endsWith('.py')) return false
    return !/^-[^=]*$/.test(args[at - 1] ?? '') || exists(module)
  })
  return moduleOf(found)
}

/** `shop.orders.main` gives `shop-orders`, and `app.main` the name of the project in the folder. */
function nameOfModule(module: string, folder: string, launch: Launch): string | undefined {
  const parts = module.split('.')
  const specific = parts.filter(isSpecific)
  return withRole(specific.length > 0 ? specific.join('-') : nameOfProject(folder, launch), parts)
}
