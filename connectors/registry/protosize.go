package registry

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/bufbuild/protocompile/ast"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// This file checks a Protobuf file against the limits of a schema, before each stage that they protect: its
// text or descriptor before it is parsed, its tree before it is converted, and its names before they are linked.

// longLineBytes is more than people write in a line, so errors about their files name the right one.
const longLineBytes = 1 << 10

// addProtoSource counts the words and signs of a text. Faults of syntax are left to the parser.
//
// It returns the text without comments and with long lines broken. For each comment and each reserved name
// the parser counts the columns of its line anew, and a registry may hold a whole schema in one line.
func (s *schemaSize) addProtoSource(text string) ([]byte, error) {
	plain, depth, lastBreak := make([]byte, 0, len(text)), 0, 0
	for text != "" {
		token := findToken(text)
		text = text[len(token):]
		switch c := token[0]; {
		case c == '\n':
			lastBreak = len(plain)
			fallthrough
		case c <= ' ':
			plain = append(plain, c)
			continue
		case token == "/*":
			return nil, errors.New("a comment is not closed")
		case c == '/' && len(token) > 1:
			plain = append(append(plain, ' '), strings.Repeat("\n", strings.Count(token, "\n"))...)
			continue
		case strings.IndexByte("{[(<", c) >= 0:
			depth++
		case strings.IndexByte("}])>", c) >= 0:
			depth--
		case (c == ',' || c == ';') && len(plain)-lastBreak > longLineBytes:
			plain, lastBreak = append(plain, '\n'), len(plain)
		}
		if err := s.addPart(depth); err != nil {
			return nil, err
		}
		plain = append(plain, token...)
	}
	return plain, nil
}

// findToken returns the comment, string or word that a text begins with, or else its first byte. Of a comment
// that never ends it returns the opening.
func findToken(text string) string {
	switch {
	case strings.HasPrefix(text, "//"):
		line, _, _ := strings.Cut(text, "\n")
		return line
	case strings.HasPrefix(text, "/*"):
		if _, after, ends := strings.Cut(text[len("/*"):], "*/"); ends {
			return text[:len(text)-len(after)]
		}
		return "/*"
	case text[0] == '"' || text[0] == '\'':
		return text[:min(findClosingQuote(text, 0)+1, len(text))]
	}
	n := 0
	for n < len(text) && isWordByte(text[n]) {
		n++
	}
	return text[:max(n, 1)]
}

func isWordByte(c byte) bool {
	return c == '_' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

// addDescriptor counts the fields of an encoded message. Faults of encoding are left to the decoder.
func (s *schemaSize) addDescriptor(b []byte, message protoreflect.MessageDescriptor, depth int) error {
	for len(b) > 0 {
		number, kind, n := protowire.ConsumeField(b)
		if n < 0 {
			return nil
		}
		if err := s.addPart(depth); err != nil {
			return err
		}
		if field := message.Fields().ByNumber(number); field != nil && field.Message() != nil && kind == protowire.BytesType {
			_, _, tagBytes := protowire.ConsumeTag(b)
			inner, _ := protowire.ConsumeBytes(b[tagBytes:])
			if err := s.addDescriptor(inner, field.Message(), depth+1); err != nil {
				return err
			}
		}
		b = b[n:]
	}
	return nil
}

// checkFieldNames refuses a field that is declared twice. The linker would too, but before that the parser
// invents a longer name for each optional one, in a time that grows with the cube of their number.
func checkFieldNames(tree *ast.FileNode) error {
	checkBody := func(body *ast.MessageBody) error {
		seen := map[string]bool{}
		for _, declaration := range body.Decls {
			if field, ok := declaration.(*ast.FieldNode); ok {
				if seen[field.Name.Val] {
					return fmt.Errorf("%s: the field %.100s is declared twice", tree.NodeInfo(field).Start(), field.Name.Val)
				}
				seen[field.Name.Val] = true
			}
		}
		return nil
	}
	return ast.Walk(tree, &ast.SimpleVisitor{
		DoVisitMessageNode: func(n *ast.MessageNode) error { return checkBody(&n.MessageBody) },
		DoVisitGroupNode:   func(n *ast.GroupNode) error { return checkBody(&n.MessageBody) },
	})
}

// linkCheck estimates the linker's work for the files of one schema. It counts where the linker goes through
// one list for each item of another. A step is about as much as looking a name up in one file.
type linkCheck struct {
	steps      int64
	imports    int64 // of the file at hand
	ranges     int64 // of numbers for extensions, in all files so far
	extensions int64 // each of which is compared with the ranges
	err        error // the first
}

// pairsPerStep is how many plain comparisons take as long as a step.
const pairsPerStep = 16

func (c *linkCheck) checkFile(f *descriptorpb.FileDescriptorProto, imports int) error {
	c.imports = int64(imports)
	c.steps += c.imports * int64(len(f.PublicDependency)) / pairsPerStep
	c.checkElement(f.ProtoReflect(), f.GetPackage())
	if c.steps+c.ranges*c.extensions > maxLinkSteps {
		c.err = cmp.Or(c.err, errTooManySteps)
	}
	return c.err
}

// checkElement checks an element and all that it holds. scope is the full name of what holds it.
func (c *linkCheck) checkElement(element protoreflect.Message, scope string) {
	switch e := element.Interface().(type) {
	case *descriptorpb.DescriptorProto:
		scope += "." + e.GetName()
		c.addMessage(e)
	case *descriptorpb.EnumDescriptorProto:
		scope += "." + e.GetName()
	case *descriptorpb.ServiceDescriptorProto:
		scope += "." + e.GetName()
	case *descriptorpb.FieldDescriptorProto:
		c.addLookups(scope, e.GetTypeName(), e.GetExtendee())
		if e.Extendee != nil {
			c.extensions++
		}
	case *descriptorpb.MethodDescriptorProto:
		c.addLookups(scope, e.GetInputType(), e.GetOutputType())
	case *descriptorpb.UninterpretedOption_NamePart:
		if e.GetIsExtension() {
			c.addLookups(scope, e.GetNamePart())
		}
	}
	if len(scope) > maxTypeNameBytes {
		c.err = cmp.Or(c.err, errNameTooLong)
	}
	for field, v := range element.Range {
		switch {
		case c.err != nil || field.Message() == nil:
		case field.IsList():
			for i := range v.List().Len() {
				c.checkElement(v.List().Get(i).Message(), scope)
			}
		default:
			c.checkElement(v.Message(), scope)
		}
	}
}

// addMessage counts that the linker goes through all fields for each oneof, which an optional field is too.
// It does so again for each map, and then also respells the names of the repeated ones.
func (c *linkCheck) addMessage(m *descriptorpb.DescriptorProto) {
	c.ranges += int64(len(m.ExtensionRange))
	c.steps += int64(len(m.OneofDecl)) * int64(len(m.Field)) / pairsPerStep
	stepsPerMap := int64(len(m.Field))
	for _, f := range m.Field {
		if f.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED {
			stepsPerMap += 1 + int64(len(f.GetName()))/8
		}
	}
	for _, nested := range m.NestedType {
		if nested.GetOptions().GetMapEntry() {
			c.steps += stepsPerMap
		}
	}
}

// addLookups counts names that the linker tries in each enclosing scope, of the file and of each import.
func (c *linkCheck) addLookups(scope string, names ...string) {
	for _, name := range names {
		if len(name) > maxTypeNameBytes {
			c.err = cmp.Or(c.err, errNameTooLong)
		}
		if name != "" {
			c.steps += int64(strings.Count(scope, ".")+2) * (1 + c.imports)
		}
	}
}
