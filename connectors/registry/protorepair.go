package registry

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/types/descriptorpb"
)

// This file repairs what registries hand out and a compiler refuses or reads otherwise. Karapace turns a
// registered descriptor into text: it merges what is reserved, forgets the options of messages and enums,
// and writes those of the file with numbers for names.

// splitReserved turns `reserved 1, "a";` into one statement for each kind. The source has no comments.
func splitReserved(source []byte) []byte {
	out := make([]byte, 0, len(source))
	isReserved, wasName, lastComma := false, false, -1
	for text, previous := string(source), ""; text != ""; {
		token := findToken(text)
		text = text[len(token):]
		isName, isNumber := token[0] == '"' || token[0] == '\'', '0' <= token[0] && token[0] <= '9'
		switch {
		case token[0] <= ' ':
			out = append(out, token...)
			continue
		case token == ";":
			isReserved = false
		case token == ",":
			lastComma = len(out)
		case previous == "reserved" && (isName || isNumber):
			isReserved, wasName = true, isName
		case previous == "," && isReserved && isName != wasName:
			out[lastComma], wasName = ';', isName
			out = append(out, " reserved "...)
		}
		out, previous = append(out, token...), token
	}
	return out
}

// repairSource repairs a file that was parsed from text.
func repairSource(f *descriptorpb.FileDescriptorProto) {
	if f.Options != nil { // The others are for generators of code.
		f.Options.UninterpretedOption = slices.DeleteFunc(f.Options.UninterpretedOption, func(o *descriptorpb.UninterpretedOption) bool {
			return o.Name[0].GetNamePart() != "features"
		})
	}
	allowAliases(f.EnumType)
	uses := map[string]int{}
	visitMessages(f.MessageType, func(m *descriptorpb.DescriptorProto) {
		allowAliases(m.EnumType)
		for _, field := range m.Field {
			uses[field.GetTypeName()]++
		}
	})
	visitMessages(f.MessageType, func(m *descriptorpb.DescriptorProto) { markMapEntries(m, uses) })
}

func visitMessages(messages []*descriptorpb.DescriptorProto, visit func(*descriptorpb.DescriptorProto)) {
	for _, m := range messages {
		visit(m)
		visitMessages(m.NestedType, visit)
	}
}

func allowAliases(enums []*descriptorpb.EnumDescriptorProto) {
	for _, e := range enums {
		numbers := map[int32]bool{}
		for _, v := range e.Value {
			numbers[v.GetNumber()] = true
		}
		if len(numbers) < len(e.Value) && e.Options == nil {
			e.Options = &descriptorpb.EnumOptions{AllowAlias: new(true)}
		}
	}
}

// markMapEntries finds the maps of a message by the exact form that protoc gives them. People don't write a
// type's name with a dot before it, so a list of pairs that someone has declared stays a list.
func markMapEntries(m *descriptorpb.DescriptorProto, uses map[string]int) {
	entries := map[string]*descriptorpb.DescriptorProto{}
	for _, nested := range m.NestedType {
		if len(nested.GetOptions().GetUninterpretedOption()) == 0 && hasEntryShape(nested) {
			entries[nested.GetName()] = nested
		}
	}
	for _, f := range m.Field {
		name, typeName := nameMapEntry(f.GetName()), f.GetTypeName()
		isList := f.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED
		if entries[name] != nil && isList && uses[typeName] == 1 && strings.HasPrefix(typeName, ".") && strings.HasSuffix(typeName, "."+m.GetName()+"."+name) {
			entries[name].Options = &descriptorpb.MessageOptions{MapEntry: new(true)}
		}
	}
}

func hasEntryShape(m *descriptorpb.DescriptorProto) bool {
	if len(m.Field) != 2 || len(m.NestedType)+len(m.EnumType)+len(m.OneofDecl)+len(m.ExtensionRange)+len(m.Extension) > 0 {
		return false
	}
	for i, name := range []string{"key", "value"} {
		if f := m.Field[i]; f.GetName() != name || int(f.GetNumber()) != i+1 || f.GetLabel() != descriptorpb.FieldDescriptorProto_LABEL_OPTIONAL {
			return false
		}
	}
	switch m.Field[0].GetType() {
	case descriptorpb.FieldDescriptorProto_TYPE_DOUBLE, descriptorpb.FieldDescriptorProto_TYPE_FLOAT, descriptorpb.FieldDescriptorProto_TYPE_BYTES:
		return false
	}
	return m.Field[0].TypeName == nil
}

// nameMapEntry turns "unit_prices" into "UnitPricesEntry".
func nameMapEntry(field string) string {
	var name strings.Builder
	for word := range strings.SplitSeq(field, "_") {
		if word != "" {
			name.WriteString(strings.ToUpper(word[:1]) + word[1:])
		}
	}
	return name.String() + "Entry"
}

// fillJSONNames repairs the descriptors in generated code, which have no json_name. The compiler would take
// them all for the same. They are not used, so each is simply the field's name.
func fillJSONNames(f *descriptorpb.FileDescriptorProto) {
	visitMessages(f.MessageType, func(m *descriptorpb.DescriptorProto) {
		for _, field := range m.Field {
			field.JsonName = field.Name
		}
	})
}
