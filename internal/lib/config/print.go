package config

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Print writes the effective settings as a configuration file, each with its origin as a
// comment. Settings without a value are left out.
func (c *Config) Print(w io.Writer) error {
	var lines []line
	c.printSection("", "", &lines)
	width := 0
	for _, l := range lines {
		if len(l.text) <= maxAlignedBytes {
			width = max(width, len(l.text))
		}
	}
	for _, l := range lines {
		text := l.text
		if l.origin != "" {
			text = fmt.Sprintf("%-*s  # %s", width, l.text, l.origin)
		}
		if _, err := fmt.Fprintln(w, text); err != nil {
			return err
		}
	}
	return nil
}

// maxAlignedBytes keeps a public key, which has two thousand characters, from pushing all comments off the screen.
const maxAlignedBytes = 500

// line is one line of Print's output.
type line struct{ text, origin string }

func (c *Config) printSection(path, indent string, lines *[]line) {
	for _, name := range c.childNames(path) {
		at := name
		if path != "" {
			at = path + "." + name
		}
		if k := c.findKey(at); k != nil {
			if shown := k.value.String(); shown != "" && c.isEffective(at) {
				*lines = append(*lines, line{indent + name + ": " + formatScalar(k.value, shown), c.origins[at].String()})
			}
			continue
		}
		head := len(*lines)
		*lines = append(*lines, line{text: indent + name + ":"})
		c.printSection(at, indent+"  ", lines)
		if len(*lines) > head+1 {
			continue
		}
		if o, ok := c.sections[at]; ok && path != "" {
			// An empty section has a meaning: TLS with the system's authorities.
			(*lines)[head] = line{indent + name + ": {}", o.String()}
		} else {
			*lines = (*lines)[:head]
		}
	}
}

// isEffective is false for the defaults of an optional section that is absent.
func (c *Config) isEffective(path string) bool {
	section := parentSection(path)
	isOptional := parentSection(section) != "" || section == "archive"
	return !isOptional || c.hasSection(section)
}

// formatScalar formats a value so that it parses back unchanged.
func formatScalar(v value, shown string) string {
	switch v.(type) {
	case *listValue, numberValue:
		return shown
	}
	return quoteYAML(shown)
}

// quoteYAML quotes a string if YAML would read it as something else.
func quoteYAML(s string) string {
	if strings.ContainsAny(s, ",[]{}#\n") || slices.Contains([]string{"", "~"}, s) {
		return fmt.Sprintf("%q", s)
	}
	b, err := yaml.Marshal(s)
	if err != nil {
		return fmt.Sprintf("%q", s)
	}
	return strings.TrimSpace(string(b))
}
