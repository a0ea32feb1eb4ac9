/**
 * The files of the release that this process runs. In the bundle, this module is a file of its own,
 * which every chunk imports.
 *
 * @module
 */

import * as modules from 'node:module'
import { ReleaseFiles } from './release-files.ts'

export const RELEASE_FILES: ReleaseFiles = ReleaseFiles.open(import.meta.url, { modules, process })
