/** The comment of tables that a lesson has created, and deletes at its end. Users may have tables with the same name. */
export const LESSON_TABLE = 'Created by a lesson, and deleted after it.'
