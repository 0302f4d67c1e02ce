package registry

import "fmt"

// Limits of a schema. They are checked before a library sees what they bound, because compiling can't be
// interrupted, and its time or memory grows faster than the text in each of these directions.
const (
	// Limit (events): Size of a registry schema, including referenced schemas.
	// Beyond (refusal): The schema's records are rejected with `encoding_unsupported`.
	maxSchemaBytes = 2 << 20
	// Limit (events): References of a registry schema.
	// Beyond (refusal): The schema's records are rejected with `encoding_unsupported`.
	maxReferences = 256
	// Limit (events): Bracket nesting in an Avro or Protobuf schema. Protobuf itself allows 31 levels of messages.
	// Beyond (refusal): The schema's records are rejected with `encoding_unsupported`.
	maxSchemaDepth = 1024
	// Limit (events): JSON values (Avro) or tokens (Protobuf) in a schema and its references.
	// Beyond (refusal): The schema's records are rejected with `encoding_unsupported`.
	maxSchemaParts = 1 << 18
	// A type's name is repeated in the full name of all that it holds.
	//
	// Limit (events): The name of an Avro type or namespace, or the full name of a Protobuf type.
	// Beyond (refusal): The schema's records are rejected with `encoding_unsupported`.
	maxTypeNameBytes = 512
	// The libraries follow each way to a file anew, so a few dozen files can have billions of ways.
	//
	// Limit (events): Imports of one Protobuf file. A public import counts once per import chain that reaches it.
	// Beyond (refusal): The schema's records are rejected with `encoding_unsupported`.
	maxImports = 1 << 12
	// These take a few seconds. See [linkCheck] for what is counted.
	//
	// Limit (events): Steps to link a Protobuf schema, estimated from its type references, imports and fields. One
	// message may have about 16,000 optional fields, or 2,500 maps.
	// Beyond (refusal): The schema's records are rejected with `encoding_unsupported`.
	maxLinkSteps = 1 << 24
)

var (
	errSchemaTooDeep  = fmt.Errorf("it is nested more than %d levels deep", maxSchemaDepth)
	errSchemaTooWide  = fmt.Errorf("it has more than %d JSON values or Protobuf tokens", maxSchemaParts)
	errNameTooLong    = fmt.Errorf("a type's name has more than %d bytes", maxTypeNameBytes)
	errTooManyImports = fmt.Errorf("a file has more than %d imports, counting a public import once per import chain",
		maxImports)
	errTooManySteps = fmt.Errorf("linking it takes more than %d steps: it has too many optional fields, maps, "+
		"extensions, or type references for its number of imports", maxLinkSteps)
)

// schemaSize counts the parts of all files of one schema.
type schemaSize struct{ parts int }

// addPart counts a part that lies within depth others.
func (s *schemaSize) addPart(depth int) error {
	s.parts++
	switch {
	case depth > maxSchemaDepth:
		return errSchemaTooDeep
	case s.parts > maxSchemaParts:
		return errSchemaTooWide
	}
	return nil
}

// addJSON counts the values of a text without building them. Faults of syntax are left to the parser.
func (s *schemaSize) addJSON(text string) error {
	depth := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			i = findClosingQuote(text, i)
		case '}', ']':
			depth--
		case '{', '[':
			depth++
			fallthrough // to count its first value
		case ',':
			if err := s.addPart(depth); err != nil {
				return err
			}
		}
	}
	return nil
}

// findClosingQuote returns the end of the string that begins at an index, or an index beyond the text.
func findClosingQuote(text string, opening int) int {
	i := opening + 1
	for ; i < len(text) && text[i] != text[opening]; i++ {
		if text[i] == '\\' {
			i++
		}
	}
	return i
}
