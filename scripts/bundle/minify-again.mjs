// @ts-check
import { readFileSync, writeFileSync } from 'node:fs'

/**
 * Minifies an ES module of esbuild in place with Vite's minifier, which saves another 3 %.
 *
 * @param {string} path
 * @param {string} target The newest syntax that the result may use, such as `es2022`.
 */
export async function minifyAgain(path, target) {
  const { minify } = await import('vite')
  const options = { module: true, compress: { target } }
  const { code, errors } = await minify(path, readFileSync(path, 'utf8'), options)
  if (errors[0]) throw new Error(`Cannot minify ${path}: ${errors[0].message}`)
  writeFileSync(path, code)
}
