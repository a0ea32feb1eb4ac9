/** Returns the name that a resource has in the metric log, where `|` separates the fields. */
export function loggedName(resource: string): string {
  return resource.replaceAll('|', '_')
}
