/** The settings of DingoDB that switch automatic work on and off, by their names in ControlConfig. */
export const switchFlags = {
  split: 'FLAGS_region_enable_auto_split',
  merge: 'FLAGS_region_enable_auto_merge',
  balanceLeaders: 'FLAGS_enable_balance_leader',
  balanceRegions: 'FLAGS_enable_balance_region',
} as const

/** Automatic work that an operator, a backup or a restore can switch off. */
export type SwitchName = keyof typeof switchFlags

/**
 * The value with which ControlConfig changes nothing, in any version of DingoDB. All nodes pass the flags above to
 * `HandleBoolControlConfigVariable` in dingo-store's `src/common/helper.cc`, which returns before any assignment:
 *
 * - 3.0.0 and 3.1.0, lines 2445 to 2451: the value is invalid. The node logs an error, and its answer has no value.
 * - 4.0.0, lines 2488 to 2495: the value is invalid. The node logs an error, and its answer has the value.
 * - dc8c439c, lines 2486 to 2491: the value is `query`, and the answer has the value.
 *
 * RegisterBackupStatus and RegisterRestoreStatus assign nothing either: see `GetBackupStatus` and `GetRestoreStatus` in
 * `src/coordinator/coordinator_control_coor.cc`, from line 7071 in 3.0.0, 7157 in 3.1.0, 7188 in 4.0.0 and 7197 in dc8c439c.
 * Versions up to 1.0.0 have none of the three methods.
 */
export const CONFIG_QUERY_VALUE = 'query'
