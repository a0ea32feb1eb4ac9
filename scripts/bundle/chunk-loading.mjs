// @ts-check
/**
 * Makes the chunks of the command load their parts through `installed-files.ts`.
 *
 * @module
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const INSTALLED_FILES = './installed-files.js'
/** It is as long as `import`, so the source maps stay correct. */
const IMPORT_CHUNK = '__load'
/** To limit the length of a line, esbuild may break it before a string, or within one. */
const CHUNK_IMPORT = /\bimport(?=\(\s*"(?:\\\n)?\.(?:\\\n)?\/)/g

/** The modules that are files of their own, by their name in the bundle. */
export const LOADERS = {
  'installed-files': 'packages/runtime/src/installed/installed-files.ts',
  'archive-hooks': 'packages/runtime/src/installed/archive-hooks.ts',
}

/** The start of each chunk. CommonJS packages in an ES module still look for their own names. */
export const CHUNK_BANNER = `
import { RELEASE_FILES as filesOfBundle } from '${INSTALLED_FILES}';
const ${IMPORT_CHUNK} = (path) => filesOfBundle.import(path);
const require = (name) => filesOfBundle.require(name);
const { filename: __filename, dirname: __dirname } = import.meta;
`.trim()

/**
 * All chunks share one copy of the module, and so one open archive.
 *
 * @type {import('esbuild').Plugin}
 */
export const SHARED_LOADER = {
  name: 'shared-loader',
  setup(build) {
    build.onResolve({ filter: /^@rollcall\/runtime\/installed-files$/ }, () => ({
      path: INSTALLED_FILES,
      external: true,
    }))
  },
}

/**
 * Replaces each `import()` of a chunk. esbuild has no option for that.
 *
 * @param {string} root The folder to which the paths of the metafile are relative.
 * @param {import('esbuild').Metafile} metafile
 */
export function redirectImports(root, { outputs }) {
  for (const [file, { imports }] of Object.entries(outputs)) {
    const ofChunks = imports.filter(({ kind, external }) => kind === 'dynamic-import' && !external)
    if (ofChunks.length === 0) continue
    const code = readFileSync(join(root, file), 'utf8')
    const found = code.match(CHUNK_IMPORT)?.length ?? 0
    if (found !== ofChunks.length)
      throw new Error(`${file} imports ${ofChunks.length} chunks, but ${found} calls were found.`)
    writeFileSync(join(root, file), code.replaceAll(CHUNK_IMPORT, IMPORT_CHUNK))
  }
}
