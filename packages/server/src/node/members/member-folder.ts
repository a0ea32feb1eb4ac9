/** The folder of the member in the data folder of the node. */
export const MEMBER_FOLDER = 'member'
