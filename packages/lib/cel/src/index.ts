export { LazyObject, ValueList } from './collections.js';
export { CelCostError, CostBudget, matchConditionsCostBudget, runtimeCostBudget } from './cost.js';
export { compileDeviceSelector, selectsDevice } from './device-selector.js';
export { applyConfigurationType, type Environment, jsonPatchType, mutationEnvironment } from './environment.js';
export type { DeclaredSize, Path } from './estimate/operand.js';
export { times, upTo } from './estimate/size.js';
export type { Activation } from './frame.js';
export { adapt } from './json-values.js';
export { type AccessCheck, type AuthorizationQuery, CelAuthorizer, CelResourceCheck } from './libraries/authorizer.js';
export { functions } from './libraries/libraries.js';
export { libraryTypes } from './libraries/opaque-types.js';
export { expressionSyntaxErrors } from './nonportable-syntax.js';
export { typeNameMismatches } from './object-literals.js';
export type { Overload } from './overload.js';
export { compile, type Program } from './program.js';
export { escapedName, modelType, structuralType } from './schema-types.js';
export { CelCompileError } from './source.js';
export { toJson } from './to-json.js';
export {
  type CelType,
  celTypes,
  listOf,
  mapOf,
  type ObjectType,
  objectType,
  optionalOf,
  parseTypeText,
  typeText,
} from './types.js';
export { CelError, CelOptional, isList, isObject, NoSuchOverloadError, type Value, valueTypeText } from './values.js';
