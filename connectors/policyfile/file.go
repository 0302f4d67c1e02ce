package policyfile

import (
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Fault is an error in a policy's text.
type Fault struct {
	Line    int // from 1; 0 if no line is at fault
	Message string
}

// Error implements error.
func (f Fault) Error() string {
	if f.Line == 0 {
		return f.Message
	}
	return fmt.Sprintf("%s (line %d)", f.Message, f.Line)
}

// File is a policy that was read from a text.
type File struct {
	// Fields is a policy.published event for encoding as JSON. It has only the envelope fields that the text has.
	Fields map[string]any
	// Invalid lists the values that can't be read. Fields lacks them, so it must not be used if there are any.
	Invalid []Fault
	// Unknown lists the fields that no policy has. Nodes would ignore them, so a mistyped setting would be zero.
	Unknown []Fault

	lines map[string]int // by path, such as actions.rules[2].when
}

// Read reads a policy, or the whole output of 'policy get'. If the text is no YAML or JSON object, the error is a
// [Fault].
func Read(text []byte) (*File, error) {
	root, fault := parseText(text)
	if fault != nil {
		return nil, *fault
	}
	if root.Kind != yaml.MappingNode {
		return nil, Fault{root.Line, "not a policy; write the field name, and a section with the policy's settings"}
	}
	for i := 0; i+1 < len(root.Content); i += 2 {
		if root.Content[i].Value == "current" && root.Content[i+1].Kind == yaml.MappingNode {
			root = root.Content[i+1]
			break
		}
	}
	c := &converter{file: &File{lines: map[string]int{}}, budget: maxExpandedBytes,
		fieldTypes: map[reflect.Type]map[string]reflect.Type{}}
	types := c.listFieldTypes(reflect.TypeFor[event.PolicyPublished]())
	c.file.Fields = c.convertObject("", root, types)
	if c.budget < 0 {
		return nil, Fault{Message: "the policy is too large, or its aliases repeat too much"}
	}
	return c.file, nil
}

// Locate adds the line to a fault that begins with a field's path. The path may omit the policy's section. If the
// text lacks the field, the line is that of the nearest field around it.
func (f *File) Locate(message string) Fault {
	path := message
	if end := strings.IndexAny(message, ":, "); end >= 0 {
		path = message[:end]
	}
	if strings.HasSuffix(path, durationSuffix) {
		message = manyMicroseconds.ReplaceAllStringFunc(message, addUnits)
	}
	section, _ := f.Fields["name"].(string)
	if line := f.findLine(section+"."+path, len(section)); line > 0 {
		return Fault{line, message}
	}
	if line := f.findLine(path, 0); line > 0 {
		return Fault{line, message}
	}
	return Fault{f.lines[section], message}
}

// findLine returns the line of a path or of its nearest parent that is longer than minBytes, or 0.
func (f *File) findLine(path string, minBytes int) int {
	for len(path) > minBytes {
		if line, ok := f.lines[path]; ok {
			return line
		}
		path = path[:max(0, strings.LastIndexAny(path, ".["))]
	}
	return 0
}

// manyMicroseconds matches a second or more, in a fault about a duration.
var manyMicroseconds = regexp.MustCompile(`\b[0-9]{7,16}\b`)

func addUnits(microseconds string) string {
	n, _ := strconv.ParseInt(microseconds, 10, 64) // 16 digits always fit
	return FormatDuration(state.Time(n))
}
