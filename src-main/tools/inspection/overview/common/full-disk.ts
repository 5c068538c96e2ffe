/** The used fraction at which a disk counts as full. DingoDB refuses writes soon afterwards. */
export const FULL_DISK_RATIO = 0.9
