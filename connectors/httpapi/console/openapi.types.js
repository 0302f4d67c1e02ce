// Writes the API's types. The console ships with its node, so it never meets a later release's values.
// It therefore treats known values as an enum, and the type check finds a misspelt or unhandled value.
import { readFileSync, writeFileSync } from "node:fs";
import openapiTS, { astToString } from "openapi-typescript";

function closeEnum(_, schema) {
  const known = schema?.["x-extensible-enum"];
  return known ? { ...schema, enum: known } : schema;
}

const document = JSON.parse(readFileSync("../../../docs/openapi.json", "utf8"), closeEnum);
writeFileSync("src/lib/openapi.d.ts", astToString(await openapiTS(document, { defaultNonNullable: false })));
