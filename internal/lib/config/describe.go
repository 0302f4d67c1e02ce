package config

import "fmt"

// Setting is what the manual says of a key, apart from the comment above it in key.go.
type Setting struct {
	Path    string
	Default string // as written in a file; "" if there is none
	Kind    string // text, list, number, duration or size
	Range   string // of a number, duration or size

	Required   bool
	RequiredBy string // the optional section that needs the key, if there is one
}

// DescribeSettings lists all keys in the order of [Config.Print], given [Options.Topics].
func DescribeSettings(topics map[string]string) (settings []Setting) {
	c := &Config{Topics: map[string]string{}}
	for _, k := range c.allKeys(&optionalSections{}, topics) {
		s := Setting{Path: k.path, Default: k.value.String()}
		s.Kind, s.Range = describeValue(k.value)
		if section := parentSection(k.path); isRequiredSection(section) {
			s.Required = k.required
		} else if k.required {
			s.RequiredBy = section
		}
		settings = append(settings, s)
	}
	return settings
}

func describeValue(v value) (kind, bounds string) {
	switch v := v.(type) {
	case *listValue:
		return "list", ""
	case numberValue:
		return "number", fmt.Sprintf("%d to %d", v.min, v.max)
	case durationValue:
		return "duration", fmt.Sprintf("%s to %s", durationValue{p: &v.min}, durationValue{p: &v.max})
	case sizeValue:
		return "size", formatSize(v.min) + " to " + formatSize(v.max)
	}
	return "text", ""
}
