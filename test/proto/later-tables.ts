/** Fields that the reference lacks, in its format. From coordinator.proto and index.proto of dingodb/dingo-store-proto. */
export const laterTables = `
### 1.0 coordinator.proto
| Message | |
| RegisterBackupStatusResponse | \`response_info=1:common.ResponseInfo\`, \`error=2:error.Error\`, \`is_backing_up=3:bool\`, \`backup_name=4:string\` |
| RegisterRestoreStatusResponse | \`response_info=1:common.ResponseInfo\`, \`error=2:error.Error\`, \`is_restoring=3:bool\`, \`restore_name=4:string\` |
### 1.0 index.proto
| Method | |
| ControlConfig | \`store.ControlConfigRequest\` -> \`store.ControlConfigResponse\` |
`
