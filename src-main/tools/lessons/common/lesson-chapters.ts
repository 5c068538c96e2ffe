/** The chapters that contain lessons, in their order. */
export const lessonChapters = ['store', 'replication', 'regions', 'transactions'] as const
export type LessonChapter = (typeof lessonChapters)[number]
