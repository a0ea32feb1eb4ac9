import type { Logger } from '@rollcall/runtime'

/** Creates a log that stores its lines as `level: message {"field":"value"}`. */
export function recordingLog(): { readonly log: Logger; readonly lines: string[] } {
  const lines: string[] = []
  const at = (level: string) => (fields: object, message: string) => {
    lines.push(`${level}: ${message} ${JSON.stringify(fields)}`)
  }
  const log: Logger = { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') }
  return { log, lines }
}
