package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/contract"
)

// These tests read the published documents, which TestCurrent compares with the code.

type (
	publishedSchema struct {
		Ref                 string `json:"$ref"`
		Title, Description  string
		Enum                []any
		Properties          map[string]*publishedSchema
		Items               *publishedSchema
		AllOf, AnyOf, OneOf []*publishedSchema
	}
	publishedTag     struct{ Name, Description string }
	publishedOpenAPI struct {
		Tags  []publishedTag
		Paths map[string]map[string]struct {
			Tags      []string
			Responses map[string]struct {
				Content map[string]struct{ Schema *publishedSchema }
			}
		}
		Components struct{ Schemas map[string]*publishedSchema }
	}
)

func readPublished[T any](t *testing.T, name string) (document T) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", name))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return document
}

// visitFields visits the properties of a schema at every depth. It follows no references, but reports them.
func (s *publishedSchema) visitFields(name string, visit func(name string, field *publishedSchema), refer func(string)) {
	if s == nil {
		return
	}
	if s.Ref != "" {
		refer(path.Base(s.Ref))
	}
	for fieldName, field := range s.Properties {
		visit(name+"."+fieldName, field)
		field.visitFields(name+"."+fieldName, visit, refer)
	}
	for _, part := range slices.Concat([]*publishedSchema{s.Items}, s.AllOf, s.AnyOf, s.OneOf) {
		part.visitFields(name, visit, refer)
	}
}

func TestContractCommentsAreCurrent(t *testing.T) {
	want, err := renderContractComments(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(filepath.Join(moduleRoot, contractCommentsFile))
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is stale (%v): run 'go generate ./docs'", contractCommentsFile, err)
	}
}

func TestOperationsHaveDescribedTags(t *testing.T) {
	api := readPublished[publishedOpenAPI](t, "openapi.json")
	for route, methods := range api.Paths {
		for method, op := range methods {
			isOwn := func(tag publishedTag) bool {
				return slices.Equal(op.Tags, []string{tag.Name}) && tag.Description != "" && tag.Name != "topology"
			}
			if !slices.ContainsFunc(api.Tags, isOwn) {
				t.Errorf("%s %s has the tags %v: add its path's first word to a tag in retailapi/operationtags.go "+
					"or httpapi/tags.go", method, route, op.Tags)
			}
		}
	}
	type asyncAPI struct {
		Operations map[string]struct{ Tags []publishedTag }
	}
	for name, op := range readPublished[asyncAPI](t, "asyncapi.json").Operations {
		if len(op.Tags) != 1 || op.Tags[0].Description == "" {
			t.Errorf("the AsyncAPI operation %s has the tags %v; want one, with a description", name, op.Tags)
		}
	}
}

// goSymbol matches a link in Go's style, a feature level, and nil.
var goSymbol = regexp.MustCompile(`\[[A-Za-z][\w.]*\]|\bfeature\.[A-Z]\w+|\bnil\b`)

func TestOutputFieldsAreDescribedAndOpen(t *testing.T) {
	check := func(name string, field *publishedSchema) {
		if field.Description == "" || strings.HasPrefix(field.Description, "Known values:") {
			t.Errorf("%s has no description: give its Go field a comment, and run 'go generate ./docs'. "+
				"A response's schema must come from route.Schemas.DescribeOutput", name)
		}
		if symbol := goSymbol.FindString(field.Description); symbol != "" {
			t.Errorf("the description of %s has %q; word the field's comment for a reader of JSON", name, symbol)
		}
		// A record's type is its only value, now and later.
		isConstant := strings.HasSuffix(name, ".type") && len(field.Enum) == 1
		if !isConstant && (field.Enum != nil || field.Items != nil && field.Items.Enum != nil) {
			t.Errorf("%s has an enum; want %s. Don't use one Go type for requests and responses",
				name, contract.KnownValuesExtension)
		}
	}
	api := readPublished[publishedOpenAPI](t, "openapi.json")
	visited := map[string]bool{}
	var refer func(name string)
	refer = func(name string) {
		if !visited[name] {
			visited[name] = true
			api.Components.Schemas[name].visitFields(name, check, refer)
		}
	}
	for route, methods := range api.Paths {
		for _, op := range methods {
			for _, response := range op.Responses {
				for _, content := range response.Content {
					content.Schema.visitFields(route, check, refer)
				}
			}
		}
	}
	for _, e := range contract.Outputs(newEventSource(t, moduleRoot).plan) {
		name := filepath.Join(schemaFolder, "out", e.Type+".json")
		readPublished[*publishedSchema](t, name).visitFields(e.Type, check, refer)
	}
}

// Generators ignore case and punctuation, and skip each operation that uses the second of two equal names.
func TestSchemasGetDistinctClassNames(t *testing.T) {
	punctuation := regexp.MustCompile(`[^a-z0-9]`)
	owners := map[string]string{}
	for name, schema := range readPublished[publishedOpenAPI](t, "openapi.json").Components.Schemas {
		class := punctuation.ReplaceAllString(strings.ToLower(cmp.Or(schema.Title, name)), "")
		if other, isTaken := owners[class]; isTaken {
			t.Errorf("the schemas %s and %s would get the same class name: rename the newer one", name, other)
		}
		owners[class] = name
	}
}

func TestContractFieldsAreWordedForJSON(t *testing.T) {
	type line struct {
		Quantity int64 `v:"quantity"`
		Excess   int64 `v:"excess"`
	}
	owner := reflect.TypeFor[line]()
	for comment, want := range map[string]string{
		"The part of Quantity that Kafka lost": "The part of `quantity` that Kafka lost",
		"Excess is never negative":             "`excess` is never negative",
		"Excess units. Quantity limits apply":  "Excess units. Quantity limits apply",
		"See [](/docs/a.md#b)":                 "See docs/a.md#b",
	} {
		if got := describeContractField(owner, owner.Field(1), comment); got != want {
			t.Errorf("description of %q = %q; want %q", comment, got, want)
		}
	}
}
