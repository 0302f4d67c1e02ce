package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/state"
)

// A parameter is also a flag of the get command, so it can't have the name of another flag.
var (
	parameterName      = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	reservedParameters = []string{"consistency", "key", "addr", "token_file", "ca_file", "output", "help"}
)

// describeParameters turns the fields of a lookup's question into URL parameters.
func describeParameters(question state.Visitable) (parameters []*huma.Param, err error) {
	visited := contract.OutputSchema(question).Properties
	if t := reflect.TypeOf(question).Elem(); t.Kind() == reflect.Struct {
		for _, field := range reflect.VisibleFields(t) {
			name := field.Tag.Get("v")
			written := visited[name]
			if delete(visited, name); written == nil || field.Tag.Get("hidden") == "true" {
				continue
			}
			schema, err := describeParameter(field, written)
			if err != nil {
				return nil, fmt.Errorf("the lookup's Go request struct declares an invalid field %s: %w", name, err)
			}
			parameters = append(parameters, &huma.Param{Name: name, In: "query", Description: schema.Description, Explode: new(false), Schema: schema})
		}
	}
	if len(visited) > 0 {
		return nil, fmt.Errorf("field %[1]s of the lookup's Go request struct needs the tag v:%[1]q",
			slices.Min(slices.Collect(maps.Keys(visited))))
	}
	return parameters, nil
}

// describeParameter reads a field's tags as huma reads those of a parameter. written is the field's schema in an answer.
func describeParameter(field reflect.StructField, written *huma.Schema) (schema *huma.Schema, err error) {
	switch name := field.Tag.Get("v"); {
	case !parameterName.MatchString(name) || slices.Contains(reservedParameters, name):
		return nil, fmt.Errorf("a parameter name must be in lower case with underscores, and must not be one of %v",
			reservedParameters)
	case field.Type == reflect.TypeFor[state.Decimal]():
		field.Type = reflect.TypeFor[float64]()
	case written.Type == huma.TypeString: // also instants and bytes
		field.Type = reflect.TypeFor[string]()
	case written.Type != huma.TypeInteger && written.Type != huma.TypeBoolean:
		return nil, errors.New(`a list or a struct can't be a URL parameter; ` +
			`add the tag hidden:"true" to exclude the field from the parameters`)
	}
	defer func() {
		if fault := recover(); fault != nil { // huma panics on a tag that it can't read
			err = fmt.Errorf("%v", fault)
		}
	}()
	schema = huma.SchemaFromField(huma.NewMapRegistry("", huma.DefaultSchemaNamer), field, "")
	if written.Format == "date-time" {
		schema.Format = written.Format
	}
	if text := field.Tag.Get("default"); text != "" {
		if _, err := parseParameter(schema, text); err != nil {
			return nil, fmt.Errorf("invalid tag default:%q: %w", text, err)
		}
	}
	return schema, nil
}

// ExplainParameter returns a parameter's description with its bounds, for the help of a flag.
func ExplainParameter(p *huma.Param) string {
	parts := []string{cmp.Or(p.Description, "the query field "+p.Name)}
	if least := p.Schema.Minimum; least != nil {
		parts = append(parts, "at least "+strconv.FormatFloat(*least, 'f', -1, 64))
	}
	if most := p.Schema.Maximum; most != nil {
		parts = append(parts, "at most "+strconv.FormatFloat(*most, 'f', -1, 64))
	}
	if p.Schema.Enum != nil {
		parts = append(parts, fmt.Sprint("one of ", p.Schema.Enum))
	}
	return strings.Join(parts, "; ")
}

// readParameters fills in a question from the URL and from given fields. As on the other routes, an empty parameter counts as absent.
func readParameters(request huma.Context, parameters []*huma.Param, fields map[string]any, question state.Visitable) (err error) {
	for _, p := range parameters {
		if text := request.Query(p.Name); text != "" {
			if fields[p.Name], err = parseParameter(p.Schema, text); err != nil {
				return fmt.Errorf("parameter %s=%q: %w", p.Name, text, err)
			}
		} else if p.Schema.Default != nil {
			fields[p.Name] = p.Schema.Default
		}
	}
	return backend.SetFields(question, fields)
}

// respellParameter returns the one of a parameter's listed values that a text spells, or else the text.
func respellParameter(schema *huma.Schema, text string) string {
	var words []string
	for _, word := range schema.Enum {
		words = append(words, fmt.Sprint(word))
	}
	word, _ := vocabulary.Find(words, text)
	return word
}

// parseParameter returns the JSON value of a parameter, if it has the type and the bounds of its schema.
func parseParameter(schema *huma.Schema, text string) (value any, err error) {
	value, want := text, ""
	switch schema.Type {
	case huma.TypeString:
		text = respellParameter(schema, text)
		value = text
	case huma.TypeBoolean:
		want = "true or false"
		value, err = strconv.ParseBool(text)
	case huma.TypeInteger:
		want = "a whole number"
		if value, err = strconv.ParseInt(text, 10, 64); err != nil {
			value, err = strconv.ParseUint(text, 10, 64)
		}
	case huma.TypeNumber:
		want = "a number such as -12.5"
		_, err = strconv.ParseFloat(text, 64) // it stays text, because a float would lose digits
	}
	if err != nil {
		return nil, errors.New("expected " + want)
	}
	checked, result := value, huma.ValidateResult{}
	if n, err := strconv.ParseFloat(text, 64); err == nil && (schema.Type == huma.TypeInteger || schema.Type == huma.TypeNumber) {
		checked = n // as the values of an enum are
	}
	if huma.Validate(nil, schema, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, checked, &result); len(result.Errors) > 0 {
		return nil, errors.New(result.Errors[0].(*huma.ErrorDetail).Message)
	}
	return value, nil
}
