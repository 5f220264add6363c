/** The CustomResourceDefinitions and generated invalid documents, for tests. */
export { API_GROUP, API_VERSION_NAME, customResourceOf, namesOfKind } from './custom-resource.ts'
export { type EmptySection, emptySections } from './empty-sections.ts'
export {
  type InvalidDocument,
  invalidDocuments,
  MAP_KEY,
  validDocument,
} from './invalid-documents.ts'
