/** Errors about a line in a list of operations, or in a run of the Lab. */
export const en = {
  line: 'Line {line} is not valid. {reason}',
  notValid: '"{text}" is not valid here. Possible: {possible}.',
  endsEarly: 'The line ends too early. Possible: {possible}.',
  surplus: '"{text}" is one word too many.',
  tooLong: 'The text is too long. It can have {characters} characters.',
  tooManyWords: 'A file of operations can have {words} words. Split it, or write many keys with put-many.',
  longLine: 'One put-many or delete-many can have {keys} keys. Split it into several lines.',
  longValue: 'A key or value can have {size} MiB. Use a smaller number after "*".',
  tooManyRepeated: 'Repeated bytes can take {size} MiB in this file. Use smaller numbers after "*".',
  tooManyKeys:
    'All put-many and delete-many of a file together can write {keys} keys and {size} MiB. Use fewer keys or shorter values.',
} as const
