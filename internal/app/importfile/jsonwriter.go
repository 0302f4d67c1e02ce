package importfile

import (
	"fmt"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
)

// These functions append to an object or list in JSON that is not closed yet.

func appendComma(out []byte) []byte {
	if last := out[len(out)-1]; last == '{' || last == '[' {
		return out
	}
	return append(out, ',')
}

func appendText(out []byte, text string) []byte { return document.AppendQuotedBytes(out, []byte(text)) }

func appendName(out []byte, name string) []byte {
	return append(appendText(appendComma(out), name), ':')
}

func appendValue(out []byte, v wire.Value) []byte {
	if v.Kind == wire.Text {
		return v.AppendQuoted(out)
	}
	return append(out, v.Bytes()...)
}

// appendMember leaves an absent value out.
func appendMember(out []byte, name string, v wire.Value) []byte {
	if v.Kind == wire.Absent {
		return out
	}
	return appendValue(appendName(out, name), v)
}

// appendItems appends a member with some items of a list, unless there are none.
func appendItems(out []byte, name string, list wire.Value, isKept func(item wire.Value) bool) []byte {
	longer := append(appendName(out, name), '[')
	for _, item := range list.All {
		if item.Kind != wire.Absent && isKept(item) {
			longer = appendValue(appendComma(longer), item)
		}
	}
	if longer[len(longer)-1] == '[' {
		return out
	}
	return append(longer, ']')
}

// rewriteObject returns an object whose members are what write appends for those of another.
func rewriteObject(object wire.Value, write func(out []byte, name string, v wire.Value) []byte) []byte {
	out := []byte("{")
	for name, v := range object.All {
		out = write(out, string(name), v)
	}
	return append(out, '}')
}

// replaceMembers returns an object with other values for some of its members. A value is a number, or a text in JSON.
func replaceMembers(object wire.Value, values map[string]any) []byte {
	return rewriteObject(object, func(out []byte, name string, v wire.Value) []byte {
		if value, isReplaced := values[name]; isReplaced {
			return fmt.Append(appendName(out, name), value)
		}
		return appendMember(out, name, v)
	})
}
