package config

import (
	"slices"
	"strings"
)

// findKey returns nil for an unknown path.
func (c *Config) findKey(path string) *key {
	if i := slices.IndexFunc(c.keys, func(k key) bool { return k.path == path }); i >= 0 {
		return &c.keys[i]
	}
	return nil
}

// childNames lists the keys and sections that a section may hold. "" is the top level.
func (c *Config) childNames(section string) (names []string) {
	prefix := section
	if section != "" {
		prefix += "."
	}
	for _, k := range c.keys {
		if rest, ok := strings.CutPrefix(k.path, prefix); ok {
			name, _, _ := strings.Cut(rest, ".")
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

func parentSection(path string) string {
	if i := strings.LastIndexByte(path, '.'); i >= 0 {
		return path[:i]
	}
	return ""
}

// hasSection reports whether a section is in the file, or one of its keys in the
// environment.
func (c *Config) hasSection(section string) bool {
	if _, ok := c.sections[section]; ok {
		return true
	}
	for path := range c.origins {
		if strings.HasPrefix(path, section+".") {
			return true
		}
	}
	return false
}

func envName(path string) string {
	return "ANABRANCH_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(path))
}

// Keys lists the paths of all settings except topics, for the tests of compatibility.
func Keys() (paths []string) {
	for _, k := range new(Config).allKeys(&optionalSections{}, nil) {
		paths = append(paths, k.path)
	}
	return paths
}

// ListVariables names the environment variables of all settings, given [Options.Topics].
func ListVariables(topics map[string]string) (names []string) {
	c := &Config{Topics: map[string]string{}}
	for _, k := range c.allKeys(&optionalSections{}, topics) {
		names = append(names, envName(k.path))
	}
	return names
}
