export const en = {
  notText: 'The file is compressed or in a binary format. Unpack it, or save it as CSV or JSON.',
  workbook:
    'The file is a workbook of a spreadsheet, which cannot be imported. Open it, choose "Save As" with the type "CSV UTF-8", and import that file.',
  invalidNumber: 'JSON has no {word}. Write null for a missing value, or put {word} in quotes.',
  ambiguous: {
    start: 'The table may begin in line {line} ({words}) or in line {otherLine} ({otherWords}).',
    header: 'Line {line} ({words}) may be the header or a row.',
    quotes:
      'Lines {line} to {otherLine} may be one row or several, because a quote opens in the first ({words}) and closes in the last ({otherWords}).',
    comments: 'Line {line} ({words}) may be a comment or a row.',
  },
  choose: {
    start:
      'Click the line with the column names. If there is none, click the first row, and choose "Data" under "First line".',
    header: 'Under "First line", choose "Column names" or "Data".',
    quotes: 'Under "Quotes", choose what they mean.',
    comments: 'Under "Lines with #", choose what they are.',
  },
  strayLineBreak:
    'Line {line} ({words}) may be one row or several, because it contains another kind of line break than the file uses. Save the file with one kind of line break, or put the value in quotes.',
  repeatedBytes:
    'The gzip file unpacks to more than {size} MiB plus {ratio} times its size, which is the limit. If that is right, unpack it first.',
  repeatedLines:
    'The gzip file unpacks to more than {lines} lines plus {perByte} for each packed byte, which is the limit. If its lines are meant to repeat, unpack it first.',
  damagedGzip:
    'The gzip file cannot be unpacked. It may be damaged or cut off. Get it again, or try to unpack it with gunzip.',
  notJsonRows:
    'The file is JSON, but not a list of rows. It must be an array of objects, or have one object on each line, as "jq -c" writes them.',
  unknownEncoding: 'There is no encoding {encoding}. Choose one such as utf-8, latin1 or gbk.',
  wrongEncoding: 'This row is not {encoding} text.',
  unmarkedUtf16: 'The file is not UTF-8 text. It may be UTF-16 without a byte order mark. Save it as UTF-8.',
  nameEncoding: 'Choose the encoding of the file, or save it as UTF-8.',
  afterArray: 'The file continues in line {line}, after the end of its JSON array. Remove the rest.',
  openArray:
    'The JSON array is incomplete from line {line} on. The file may be cut off, or a bracket or quote may be missing.',
  inLine: 'Line {line}: {reason}',
  missingColumn: 'The file has no column {column}, which every row of {table} needs. Add it to the file.',
  ofPairs: 'The file is an export of binary keys and values, so it becomes a table without columns.',
  pairsAreFixed: 'The file is an export of binary keys and values, so no types or key can be chosen.',
  noRows: 'The file has no columns. Check that it is the right file, and that it is not empty.',
  tooManyColumns: 'The file has more than {most} columns, which is the limit for a new table. Remove some of them.',
  unknownColumn: 'The file has no column {column}. Its columns are {columns}.',
  mostlyRefused:
    'Most rows cannot be written ({refused} of {rows}), so no table is created. Check the first line of the file, the delimiter, the types and the key.',
  repeatedKey: 'An earlier row of the file has the same key.',
  keysNotCompared: 'The file has too many rows to compare all keys. Rows after line {line} may have duplicate keys.',
  storedAsJson: 'The column {column} holds text, so other values are stored as their JSON text.',
  changed: {
    float: 'The column {column} keeps about 7 digits, so numbers are rounded: {word} becomes {stored}.',
    double: 'The column {column} keeps about 16 digits, so numbers are rounded: {word} becomes {stored}.',
    blanks: 'The column {column} is a CHAR, so spaces at the end of its values are removed. VARCHAR keeps them.',
    null: 'A vector cannot have null as a value, so {column} is left out where it is null.',
  },
  expiring:
    '{count} row will expire at the time that the file gives. | {count} rows will expire at the times that the file gives.',
  oneColumn: 'The file has only one column. If it should have more, choose its delimiter.',
  header: 'Line {line} is the header.',
  noHeader: 'No line is the header, so the columns are numbered.',
  skippedLines: 'Line 1 is skipped as a title or comment. | The first {count} lines are skipped as titles or comments.',
  markedRows:
    'In line {line}, an apostrophe that marks a text for spreadsheets is removed. To keep it, use --exact, or "Exact texts" in the window. | In {count} rows, the first in line {line}, apostrophes that mark texts for spreadsheets are removed. To keep them, use --exact, or "Exact texts" in the window.',
  shortRows:
    'The row in line {line} has fewer fields than there are columns. If it is written, its last columns become NULL. | {count} rows have fewer fields than there are columns, the first in line {line}. If they are written, their last columns become NULL.',
  shortRowRefused:
    'This row lacks its last fields or its line break, so it does not replace the row with the same key. Check whether the file is cut off.',
  noLineBreak:
    'Warning: the last line, line {line}, does not end with a line break. If the file was cut off, its last value may be incomplete.',
  dateOrder:
    'It is unknown whether the day or the month comes first in this date. Add --dates day-first or --dates month-first, or choose the order in the window.',
  noQuotes: 'Quotes are read as ordinary characters, so they stay in the values.',
  lines: {
    one: 'Line {lines}:',
    several: 'Lines {lines}:',
    andMore: 'Lines {lines} and {more} more:',
    range: '{first} to {last}',
    list: '{first}, {second}',
  },
  remark: {
    rowNumber: 'added to number the rows',
    renamed: 'renamed, because its name is empty or taken',
    empty: 'has no values',
    nullWord: 'would be {type} if {word} meant NULL',
    changes: 'stays text, because another type would change {word} in line {line}',
    longRow: 'added, because line {line} has more fields than the lines above it',
    localTime: 'stays text, because TIMESTAMP would add or change a time zone',
    json: 'values that are not strings are stored as JSON text',
    bigint: 'needs more than 32 bits; JSON exports write it as strings',
    both: '{first}; {second}',
    blank: 'empty texts become NULL',
    thousands: 'stays text, because {word} in line {line} may be a whole number with a separator of thousands',
    dateOrder:
      'stays text, because its dates do not settle whether the day or the month comes first; choose with --dates, or in the window',
    digitsInKey: 'stays text, because a key cannot keep the digits of each number',
    longNumbers: 'stays text, because its whole numbers need more than 64 bits',
    spelling: '{word} is exported as {exported}',
  },
} as const
