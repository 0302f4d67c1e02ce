// Package contract generates the JSON Schema of every input event, output event and query
// answer, and the AsyncAPI document of the topics. connectors/httpapi builds its OpenAPI
// document from the same schemas.
//
// Schemas are derived from the types' Visit methods and the rules of connectors/wire, so they
// can't drift from the code. They describe a plan, not a running node: the same build gives the
// same bytes.
//
// Start at [Inputs] and [Outputs]. schema.go walks a type's fields; input.go and output.go add
// what wire checks and writes. comments.go adds descriptions and known values.
package contract
