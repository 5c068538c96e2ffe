export const en = {
  notACondition: 'The filter has no operator in "{words}".',
  noValue: 'The condition on {column} has no value.',
  openQuote: 'The value of the condition on {column} has no closing quote.',
  needsQuotes: 'The value {value} of the condition on {column} looks like a part of the filter.',
  afterCondition: 'The filter has "{words}" after the condition on {column}.',
  noOr: 'A filter cannot join conditions with "or".',
  tooLong: 'A filter can have at most {most} characters.',
  comparesNull: 'The condition on {column} compares with NULL.',
  wrongValue: 'The column {column} cannot be compared with "{value}".',
  textOrder:
    'The column {column} has texts, so {operator} {value} would compare characters, and not numbers or dates: 9 would come after 50.',
  listOperator: 'The column {column} has lists, which cannot be compared with {operator}.',
  unknownType: 'The values of the column {column} cannot be compared, because the type {type} is unknown.',
  tooManyRows: 'The result is incomplete: the filter would read more than a million rows of a remote cluster.',
  undecided:
    '{count} row was left out, because a condition is about a value that cannot be decoded. It may match. | {count} rows were left out, because a condition is about values that cannot be decoded. They may match.',
  advice: {
    syntax:
      'Write a column, an operator and a value, such as city = Ulm, and join conditions with "and". The operators are =, !=, <, <=, >, >=, contains, is null and is not null. Put a text in double quotes if it has an operator, "and" or "or".',
    quotes:
      'Put a text in double quotes if it is empty or looks like a part of the filter, and write each double quote in it twice.',
    or: 'Run one filter for each part. If "or" belongs to a text, put that text in double quotes.',
    noNot: 'A filter has no parentheses and no "not", except in "is not null".',
    isNull: 'Use "is null" or "is not null". For the text NULL, put it in double quotes.',
    textOrder:
      'To compare texts, put the value in double quotes: "{value}". To compare numbers or dates, import the rows into a new table where this column has a type such as DOUBLE or DATE. Its values must then be plain numbers or dates.',
    narrow: 'A condition on the key narrows the range.',
    columns: 'Its columns are {names}.',
    lists: 'Use "contains" with one element, "is null" or "is not null".',
  },
} as const
