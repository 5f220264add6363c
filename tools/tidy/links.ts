import { posix } from 'node:path'
import type { SourceFile } from './source-file.ts'

/** Markdown links and images, and the addresses of HTML tags in a page. */
const linkPattern = /\]\(<?([^)\s>]+)>?\)|\b(?:src|srcset|href)="([^"]+)"/g

/**
 * Every relative link of a page leads to a file or folder of the project, and its anchor to a
 * heading there. So does the path of a page that code names, in a comment or in a message. `exists`
 * answers for paths from the root, because pictures, data and folders are not among `files`.
 */
export function linkProblems(
  files: readonly SourceFile[],
  exists: (path: string) => boolean,
): readonly string[] {
  const pages = files.filter(({ path }) => path.endsWith('.md'))
  const anchors = new Map(pages.map(({ path, text }) => [path, anchorsOf(text)]))
  return files.flatMap((page) => {
    const isPage = anchors.has(page.path)
    return (isPage ? linksOf(page.text) : pagesNamedIn(page)).flatMap((link) => {
      const [target = '', anchor] = link.split('#', 2)
      const folder = isPage ? posix.dirname(page.path) : ''
      const path = target === '' ? page.path : posix.join(folder, target)
      if (!exists(path)) return [`${page.path}: ${link} leads to no file`]
      const isKnown = anchor === undefined || anchors.get(path)?.has(anchor) !== false
      return isKnown ? [] : [`${page.path}: ${link} leads to no heading of ${path}`]
    })
  })
}

function pagesNamedIn({ path, text }: SourceFile): readonly string[] {
  // Tests name pages that they make up, and fail by themselves if they miss a real one.
  if (path.endsWith('.test.ts')) return []
  return (
    text.match(
      /\b(?:(?:verification\/|protocol\/)?docs|protocol\/spec)\/[\w/-]+\.md(?:#[\w-]+)?/g,
    ) ?? []
  )
}

function linksOf(text: string): readonly string[] {
  return [
    ...withoutCode(text)
      .replace(/`[^`\n]*`/g, '')
      .matchAll(linkPattern),
  ]
    .map(([, markdown, html]) => markdown ?? html ?? '')
    .filter((link) => !/^[a-z]+:/.test(link))
}

/** The anchors that GitHub gives to the headings of a page: a repeated heading gets a number. */
function anchorsOf(text: string): ReadonlySet<string> {
  const anchors = new Set<string>()
  for (const [, heading = ''] of withoutCode(text).matchAll(/^#{1,6} +(.+)$/gm)) {
    const words = heading.replace(/\]\([^)]*\)/g, '').toLowerCase()
    const anchor = words.replace(/[^\p{L}\p{N}\s_-]/gu, '').replace(/\s/g, '-')
    let count = 0
    while (anchors.has(count === 0 ? anchor : `${anchor}-${count}`)) count++
    anchors.add(count === 0 ? anchor : `${anchor}-${count}`)
  }
  return anchors
}

function withoutCode(text: string): string {
  return text.replace(/^(```|~~~)[\s\S]*?^\1/gm, '')
}
