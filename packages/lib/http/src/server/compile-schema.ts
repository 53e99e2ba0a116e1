import { Ajv } from 'ajv';

const options = { meta: false, validateSchema: false, verbose: true };
const json = new Ajv(options);
/** This validator coerces types, because path and query parameters arrive as strings. */
const parameters = new Ajv({ ...options, coerceTypes: true });

/** @returns a function that converts parameters to their declared types in place, and throws on the first invalid field */
export function compileSchema(schema: object, httpPart: string): (data: unknown) => void {
  const validate = (httpPart === 'body' ? json : parameters).compile(schema);
  return (data) => {
    if (validate(data)) return;
    const { instancePath = '', data: value, message } = validate.errors?.[0] ?? {};
    if (instancePath === '') throw new Error(`the request ${httpPart} ${message}`);
    throw new Error(`${instancePath.slice(1)}: Invalid value: ${JSON.stringify(value)}: ${message}`);
  };
}
