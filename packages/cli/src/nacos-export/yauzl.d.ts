/** The part of `yauzl` that `zip.ts` uses. */
declare module 'yauzl' {
  import type { Readable } from 'node:stream'

  interface ExtraField {
    readonly id: number
    readonly data: Buffer
  }

  export interface Entry {
    readonly fileNameRaw: Buffer
    readonly extraFields: readonly ExtraField[]
    readonly externalFileAttributes: number
    readonly uncompressedSize: number
    readonly crc32: number
    isEncrypted(): boolean
    canDecodeFileData(): boolean
  }

  export interface ZipFile {
    readonly entryCount: number
    eachEntry(): AsyncIterable<Entry>
    openReadStreamPromise(entry: Entry): Promise<Readable>
  }

  export function fromBufferPromise(
    buffer: Buffer,
    options: { readonly decodeStrings: boolean },
  ): Promise<ZipFile>

  export function getFileNameLowLevel(
    flags: number,
    name: Buffer,
    extraFields: readonly ExtraField[],
  ): string
}
