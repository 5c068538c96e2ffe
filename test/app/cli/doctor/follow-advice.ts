import { expect } from 'vitest'
import type { DoctorFinding } from '#tools/inspection/diagnosis/findings'

type Run = (
  command: string,
) => Promise<{ readonly status: number | null; readonly stdout: string; readonly stderr: string }>
type Step = DoctorFinding['steps'][number]

/** Runs `doctor --json`, and returns its findings. */
export async function findingsOf(run: Run): Promise<readonly DoctorFinding[]> {
  return (JSON.parse((await run('doctor --json')).stdout) as { findings: DoctorFinding[] }).findings
}

/**
 * Follows the advice for the first finding that has steps, until `doctor` finds nothing. Each command must succeed.
 * @param perform does the steps that are not commands of this program
 * @returns the commands and manual actions, in order
 */
export async function followAdvice(
  run: Run,
  perform: (step: Step) => unknown = () => undefined,
): Promise<readonly string[]> {
  const done: string[] = []
  for (let round = 0; round < 10; round++) {
    const finding = (await findingsOf(run)).find(({ steps }) => steps.length > 0)
    if (finding === undefined) break
    expect(finding.advice).toContain(finding.steps[0]?.command ?? '')
    for (const step of finding.steps) {
      const [, command] = /^(?:dingo-sandbox|npx \.) (.*)/.exec(step.command ?? '') ?? []
      done.push(command ?? step.action)
      if (command === undefined) await perform(step)
      else {
        const { status, stderr } = await run(step.action === 'resolve-lock' ? `${command} --yes` : command)
        expect(status, `${command}: ${stderr}`).toBe(0)
      }
    }
  }
  expect(await findingsOf(run)).toEqual([])
  return done
}
