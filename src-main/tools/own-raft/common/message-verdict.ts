/** Whether the JSON of a message of a user's Raft says yes or no, in a field with one of the usual names. */
export function messageVerdict(json: string): 'yes' | 'no' | undefined {
  const [, field, value] = /"(\w*granted|ok|success|reject)":(true|false)/i.exec(json) ?? []
  if (field === undefined) return undefined
  return (value === 'true') === (field.toLowerCase() === 'reject') ? 'no' : 'yes'
}
