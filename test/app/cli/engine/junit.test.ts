import { describe, expect, it } from 'vitest'
import { junitXml } from '#app/cli/engine/junit'

describe('JUnit XML', () => {
  it('counts the cases by their outcome', () => {
    const xml = junitXml('all', [
      { name: 'good', tookMs: 1_500 },
      { name: 'bad', tookMs: 20, outcome: { kind: 'failure', message: 'wrong', details: 'one\ntwo' } },
      { name: 'other', outcome: { kind: 'skipped', message: 'no disk' } },
    ])
    expect(xml).toContain('<testsuite name="all" tests="3" failures="1" errors="0" time="1.520" skipped="1">')
    expect(xml).toContain('<testcase classname="all" name="good" time="1.500"/>')
    expect(xml).toContain('<failure message="wrong">one\ntwo</failure>')
  })

  it('has only characters that XML allows, regardless of what the texts contain', () => {
    const any = `${String.fromCharCode(...Array.from({ length: 256 }, (_, code) => code))}]]>\ud800 \udc00\ufffe\uffff😀`
    const xml = junitXml(any, [{ name: any, outcome: { kind: 'failure', message: any, details: any } }])
    // The production "Char" of XML 1.0.
    expect(xml).toMatch(/^[\t\n -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]*$/u)
    const withoutMarkup = xml.replace(/^<\?.*\?>/, '').replace(/<\/?\w+(?: \w+="[^"<>\n]*")*\/?>/g, '')
    expect(withoutMarkup).not.toMatch(/[<>]|&(?!#\d+;)/)
    expect(xml).toContain('😀')
  })
})
