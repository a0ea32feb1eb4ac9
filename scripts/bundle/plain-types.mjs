// @ts-check
/**
 * Writes the types of the protocol without their schemas, so that users of the SDK do not need the
 * library of the schemas.
 *
 * @module
 */
import { readFileSync } from 'node:fs'
import ts from 'typescript'

/**
 * Returns a module with the exported types of another one. Types that are derived from a schema are
 * written out; all others are exported from their own files.
 *
 * @param {string} index The path of the module, a declaration file.
 */
export function plainTypes(index) {
  const options = {
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    module: ts.ModuleKind.NodeNext,
  }
  const program = ts.createProgram([index], {
    ...options,
    strict: true,
    exactOptionalPropertyTypes: true,
  })
  const checker = program.getTypeChecker()
  const source = program.getSourceFile(index)
  const module = source && checker.getSymbolAtLocation(source)
  if (module === undefined) throw new Error(`${index} is not a module.`)
  const lines = checker.getExportsOfModule(module).map((exported) => {
    const { name } = exported
    const isAlias = (exported.flags & ts.SymbolFlags.Alias) !== 0
    const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported
    const declared = symbol.declarations?.find((each) => !ts.isVariableDeclaration(each))
    if (declared === undefined) return '' // a value, such as a schema
    const { fileName } = declared.getSourceFile()
    if (!hasSchemas(fileName))
      return `export { ${name} } from '${fileName.replace('.d.ts', '.js')}'`
    if (ts.isInterfaceDeclaration(declared)) return declared.getText()
    const type = checker.getDeclaredTypeOfSymbol(symbol)
    const flags = ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.InTypeAlias
    return `export type ${name} = ${checker.typeToString(type, undefined, flags)}`
  })
  return lines.join('\n')
}

/** @param {string} file */
function hasSchemas(file) {
  return readFileSync(file, 'utf8').includes("from 'typebox'")
}
