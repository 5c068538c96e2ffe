/** Contains each kind of line. */
export const shortLesson = `number 1
chapter store
minutes 2
stores 3
title en: Short
title zh: 短
about en: About it.
about zh: 关于它。

see
say en: {leader} leads.
say zh: {leader} 是 leader。

guess
say en: Look.
say zh: 看。
ask en: Who leads?
ask zh: 谁是 leader？
right en: {leader}
right zh: {leader}
wrong en: {other}
wrong zh: {other}
because en: It was elected.
because zh: 它当选了。

do
say en: Write.
say zh: 写入。
# The user clicks this.
action en: Write to {leader}
action zh: 写入 {leader}
put lesson "two words"
say en: Written.
say zh: 已写入。

keep
say en: Keep this.
say zh: 记住这一点。
`
