/** Whether an id has the form that a mirror gives to its copies. */
export function isCopyId(id: string): boolean {
  return /-mirror-[0-9a-f]{12}$/.test(id)
}
