import { resultJsonSchema } from './src/result/result.ts'

/** The files of this package that are made from its code, for `npm run generate`. */
export async function generate(): Promise<
  readonly { readonly path: string; readonly content: string }[]
> {
  return [
    {
      path: 'docs/reference/result.schema.json',
      content: `${JSON.stringify(resultJsonSchema(), null, 2)}\n`,
    },
  ]
}
