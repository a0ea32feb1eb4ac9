/**
 * The folder of the dashboard and the manual. The bundle has it beside this module. A node that runs
 * from the source serves that of the last build.
 */
export const DASHBOARD_FOLDER: URL = new URL(
  import.meta.url.endsWith('.ts') ? '../../../../dist/ui/' : 'ui/',
  import.meta.url,
)
