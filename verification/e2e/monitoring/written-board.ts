import { allBoards, dashboardOf } from '@shardnet/dashboards'

/** What tests and pictures read of a board's JSON. */
export interface WrittenBoard {
  readonly uid: string
  readonly title: string
  readonly description: string
  readonly panels: readonly WrittenPanel[]
  readonly annotations: { readonly list: readonly WrittenAnnotation[] }
}

export interface WrittenPanel {
  readonly type: string
  readonly title: string
  readonly gridPos: Readonly<Record<'x' | 'y' | 'w' | 'h', number>>
  readonly fieldConfig?: {
    readonly defaults?: {
      readonly unit?: string
      readonly noValue?: string
      readonly thresholds?: { readonly steps: readonly { readonly value: number | null }[] }
      readonly mappings?: readonly {
        readonly options: Readonly<Record<string, { readonly color?: string }>>
      }[]
    }
  }
  readonly options?: { readonly reduceOptions?: object }
  readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[]
}

interface WrittenAnnotation {
  readonly name: string
  readonly expr: string
  readonly iconColor: string
}

/** All boards as Grafana reads them. */
export const writtenBoards: readonly WrittenBoard[] = allBoards.map((board) =>
  JSON.parse(JSON.stringify(dashboardOf(board))),
)

/** One line: value by second. */
export interface DrawnSeries {
  readonly labels: Readonly<Record<string, string>>
  readonly points: readonly (readonly [second: number, value: number])[]
}

export interface Span {
  readonly fromSeconds: number
  readonly toSeconds: number
}
