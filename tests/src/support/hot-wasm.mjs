// @ts-check
/**
 * Calls a function of WebAssembly often, under the V8 options of the command in its argument, and
 * prints which compiler's code it then has. It needs `--allow-natives-syntax --wasm-sync-tier-up`.
 *
 * @module
 */
import { runInThisContext } from 'node:vm'
import { setClientOptions } from '../../../packages/cli/bin/v8-options.js'

/** `(module (func (export "f")))` */
const MODULE = '0061736d01000000 010401600000 03020100 07050101660000 0a040102000b'
/** This is a text, because TypeScript does not know the syntax of V8's own functions. */
const SCRIPT = `
  const bytes = Buffer.from('${MODULE.replaceAll(' ', '')}', 'hex')
  const hot = new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports.f
  for (let call = 0; call < 10_000_000; call += 1) hot()
  console.log(%IsLiftoffFunction(hot) ? 'baseline' : 'optimized')
`

setClientOptions(process.argv[2] ?? '')
runInThisContext(SCRIPT)
