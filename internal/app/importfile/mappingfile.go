package importfile

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/internal/lib/textfile"
)

//go:embed shops/*.yaml
var shops embed.FS

// object is a map in a mapping's text.
type object = map[string]any

// Mapping is a file with a mapping, and with what else it takes to read one kind of export.
type Mapping struct {
	Name string `yaml:"-"` // its path, or the name of a shipped one
	text []byte

	Title   string
	Holds   string // the kind of file; empty for any
	Header  []columnChoice
	Column  map[string]string
	Set     map[string]string
	Assume  Assumptions
	Unpivot *unpivot
	Mapping yaml.Node

	// These have no effect. They let a topic's file read an export of its records.
	Topic, Input, Start, Version string
}

// columnChoice has the names of which a header needs one.
type columnChoice []string

// UnmarshalYAML takes a name or a list of names.
func (c *columnChoice) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		*c = columnChoice{n.Value}
		return nil
	}
	return n.Decode((*[]string)(c))
}

var listShipped = sync.OnceValues(func() (all []*Mapping, err error) {
	entries, err := shops.ReadDir("shops")
	for _, entry := range entries {
		text, err := shops.ReadFile("shops/" + entry.Name())
		if err != nil {
			return nil, err
		}
		m, err := parseMapping(strings.TrimSuffix(entry.Name(), ".yaml"), text)
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, err
})

// OpenMapping returns the shipped mapping of a name, or else the mapping in the text that readFile returns.
func OpenMapping(name string, readFile func(name string) ([]byte, error)) (*Mapping, error) {
	shipped, err := listShipped()
	if err != nil {
		return nil, err
	}
	var names []string
	for _, m := range shipped {
		if m.Name == name {
			return m, nil
		}
		names = append(names, m.Name)
	}
	text, err := readFile(name)
	if errors.Is(err, fs.ErrNotExist) || name == "" {
		return nil, fmt.Errorf("--mapping %q is neither a file nor a built-in mapping; the built-in mappings are %s",
			name, strings.Join(names, ", "))
	} else if err != nil {
		return nil, err
	}
	return parseMapping(name, text)
}

var mappingKeys = strings.Fields("title holds header column set assume unpivot mapping topic input start version")

func parseMapping(name string, text []byte) (*Mapping, error) {
	m := &Mapping{Name: name, text: text}
	if err := m.decode(); err != nil {
		return nil, fmt.Errorf("%s: %w", name, textfile.JoinErrorLines(err))
	}
	return m, nil
}

func (m *Mapping) decode() error {
	var keys object // decoding it finds repeated keys, and aliases without end
	documents := yaml.NewDecoder(bytes.NewReader(m.text))
	if err := documents.Decode(&keys); err != nil {
		return fmt.Errorf("want a YAML map of keys and values: %w", err)
	}
	var next any
	if documents.Decode(&next) == nil && next != nil {
		return errors.New("has several documents; put each mapping in its own file")
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if !slices.Contains(mappingKeys, key) {
			return fmt.Errorf("unknown key %q; rules belong under \"mapping\"%s",
				key, textfile.SuggestName(key, mappingKeys))
		}
	}
	if err := yaml.Unmarshal(m.text, m); err != nil {
		return err
	}
	if m.Mapping.Kind != yaml.MappingNode {
		return errors.New(`the key "mapping" with the rules is missing`)
	}
	if m.Holds != "" && typeOfKind[m.Holds] == "" {
		return fmt.Errorf("holds: %q is not one of %s", m.Holds, strings.Join(slices.Sorted(maps.Keys(typeOfKind)), ", "))
	}
	return errors.Join(m.Assume.Validate(), m.Unpivot.compile())
}

// copySpec returns the rules, which the caller may change.
func (m *Mapping) copySpec() (object, error) {
	value, err := textfile.ConvertYAML(&m.Mapping)
	spec, _ := value.(object)
	return spec, err
}

// fits reports whether the mapping is meant for a file. A file of JSON has no headers.
func (m *Mapping) fits(kind string, headers []string) bool {
	if m.Holds != "" && kind != "" && typeOfKind[m.Holds] != typeOfKind[kind] {
		return false
	}
	names := renameColumns(headers, m.Column)
	for _, choice := range m.Header {
		if !slices.ContainsFunc(choice, func(name string) bool { return findName(names, name) >= 0 }) {
			return false
		}
	}
	return m.Unpivot == nil || slices.ContainsFunc(names, func(name string) bool {
		key, _ := m.Unpivot.splitName(name)
		return key != ""
	})
}

func (m *Mapping) describeFiles() string {
	text := "files that no other mapping reads"
	if m.Holds != "" {
		text = "files passed with --" + m.Holds
	}
	var columns []string
	for _, choice := range m.Header {
		columns = append(columns, strings.Join(choice, " or "))
	}
	if m.Unpivot != nil {
		columns = append(columns, m.Unpivot.Columns)
	}
	if columns != nil {
		text += " with the columns " + strings.Join(columns, ", ")
	}
	return text
}

// chooseMapping returns the one that fits a file with the longest header, or nil.
func chooseMapping(mappings []*Mapping, kind string, headers []string) (best *Mapping) {
	for _, m := range mappings {
		if m.fits(kind, headers) && (best == nil || len(m.Header) > len(best.Header)) {
			best = m
		}
	}
	return best
}

// overlay returns the defaults of a mapping with the user's flags over them.
func overlay[M ~map[string]string](defaults, flags M) M {
	both := M{}
	maps.Copy(both, defaults)
	for flag := range flags {
		maps.DeleteFunc(both, func(name, _ string) bool { return isNamed(name, flag) })
	}
	maps.Copy(both, flags)
	return both
}

// FindMappingText returns the mapping by which a CSV file would be read, as a file for --mapping.
// A mapping that is generated from the flags is JSON. Any other mapping is the text of its file.
func FindMappingText(config *Config, f File) (text []byte, isGenerated bool, err error) {
	p, err := planTable(config, &file{File: f, preview: new(FilePreview)}, new(Findings))
	if err != nil {
		return nil, false, err
	}
	if p.mapping != nil {
		return p.mapping.text, false, nil
	}
	text, err = json.Marshal(struct {
		Holds   string            `json:"holds,omitempty"`
		Column  map[string]string `json:"column,omitempty"`
		Set     map[string]string `json:"set,omitempty"`
		Assume  Assumptions       `json:"assume,omitempty"`
		Mapping object            `json:"mapping"`
	}{f.Kind, config.Columns, config.Defaults, config.Assume, p.spec})
	return text, true, err
}
