package main

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

const moduleRoot = "../.."

// What is in docs is what the code says.
func TestCurrent(t *testing.T) {
	want, err := renderDocuments(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range want {
		got, err := os.ReadFile(filepath.Join("..", name))
		if err != nil || !bytes.Equal(got, text) {
			t.Errorf("docs/%s is stale (%v): run 'go generate ./docs'", name, err)
		}
	}
	generated, err := listGenerated("..")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range generated {
		if want[name] == nil {
			t.Errorf("docs/%s describes nothing any more: run 'go generate ./docs'", name)
		}
	}
}

// A second run gives the same bytes, and takes away what is not written any more, but no page written by hand.
func TestGenerate(t *testing.T) {
	dir := t.TempDir()
	byHand, handText := filepath.Join("reference", "by-hand.md"), []byte("# By hand\n\n"+generatedNotice)
	err := writeFiles(dir, map[string][]byte{
		filepath.Join(schemaFolder, "in", "order.forgotten.json"): nil,
		filepath.Join("reference", "events", "forgotten.md"):      []byte(generatedNotice),
		byHand: handText,
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := writeDocuments(moduleRoot, dir); err != nil {
		t.Fatal(err)
	}
	want, err := renderDocuments(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}
	want[byHand] = handText
	var got []string
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		got = append(got, name)
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if !bytes.Equal(text, want[name]) {
			t.Errorf("%s differs from run to run", name)
		}
		return nil
	})
	slices.Sort(got) // the walk has a folder before the page of the same name
	if names := slices.Sorted(maps.Keys(want)); err != nil || !slices.Equal(got, names) {
		t.Errorf("generated %v, %v; want %v", got, err, names)
	}
}

// The documents are what their formats' own schemas ask for, and every schema in
// them compiles.
func TestFormats(t *testing.T) {
	files, err := renderDocuments(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}
	for name, format := range map[string]string{"openapi.json": "openapi-3.1.json", "asyncapi.json": "asyncapi-3.0.0.json"} {
		c := jsonschema.NewCompiler()
		schema, err := c.Compile(filepath.Join("testdata", format))
		if err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(parseJSON(t, files[name])); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	compileSchemas(t, files)
}

// parseJSON reads JSON as the validator wants it.
func parseJSON(t *testing.T, text []byte) any {
	t.Helper()
	v, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return v
}

// compileSchemas compiles the schemas of all events, by type.
func compileSchemas(t *testing.T, files map[string][]byte) map[string]*jsonschema.Schema {
	t.Helper()
	compiled := map[string]*jsonschema.Schema{}
	for name, text := range files {
		if filepath.Dir(filepath.Dir(name)) != schemaFolder {
			continue
		}
		c := jsonschema.NewCompiler()
		c.AssertFormat()
		if err := c.AddResource(name, parseJSON(t, text)); err != nil {
			t.Fatal(err)
		}
		schema, err := c.Compile(name)
		if err != nil {
			t.Fatal(err)
		}
		compiled[filepath.Base(name[:len(name)-len(".json")])] = schema
	}
	if len(compiled) < 20 {
		t.Fatalf("only %d schemas: %v", len(compiled), slices.Sorted(maps.Keys(compiled)))
	}
	return compiled
}
