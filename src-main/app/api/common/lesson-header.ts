/** The header with which a page marks its calls while it shows a lesson's cluster. */
export const LESSON_HEADER = 'x-in-lesson'
