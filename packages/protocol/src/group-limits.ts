/** What is kept of failing shards. All of them are counted. */
export const FAILURE_LIMITS = {
  /** The shards with their errors in the report of a member. */
  perMember: 20,
  /** Those in the answer for a group. */
  perGroup: 100,
  errorCharacters: 300,
} as const
