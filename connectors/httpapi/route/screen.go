package route

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/validation"

	"anabranch.dev/connectors/httpapi/problem"
)

// huma validates a body by building a tree of all its values and collecting every error, and it can't be told to
// stop. It also leaves a part of each unknown name with a '.' or '[' in the locations of all later errors, which takes
// quadratic memory. So a large body is screened first, by a walk that builds no tree and stops after a few errors.
// huma still validates every body that passes.

// maxUnscreenedBytes is the size up to which huma's worst case is cheap.
const maxUnscreenedBytes = 1 << 10

// screenBody is a middleware. It acts only on operations whose bodies huma validates.
func (r *Router) screenBody(ctx huma.Context, next func(huma.Context)) {
	op := ctx.Operation()
	request, isBounded := ctx.(*requestContext)
	if !isBounded || op.RequestBody == nil || op.SkipValidateBody || op.RequestBody.Content["application/json"] == nil {
		next(ctx)
		return
	}
	if op.BodyReadTimeout > 0 {
		_ = ctx.SetReadDeadline(time.Now().Add(op.BodyReadTimeout)) // fails only without a connection to wait for
	}
	body, err := io.ReadAll(io.LimitReader(request, op.MaxBodyBytes+1))
	request.buffered = &bufferedBody{bytes.NewReader(body), err}
	isComplete := err == nil && int64(len(body)) <= op.MaxBodyBytes
	if !isComplete || len(body) <= maxUnscreenedBytes || !json.Valid(body) {
		next(ctx) // huma rejects an incomplete or malformed body before it validates
		return
	}
	screen := bodyScreen{registry: r.Schemas.registry}
	err = screen.checkValue(op.RequestBody.Content["application/json"].Schema, "body", bytes.TrimSpace(body))
	// WriteErr fails only if an error can't be encoded, and it reports that itself.
	switch {
	case err != nil:
		_ = huma.WriteErr(r.huma, ctx, http.StatusBadRequest, "validation failed", err)
	case len(screen.Errors) > 0:
		_ = huma.WriteErr(r.huma, ctx, http.StatusUnprocessableEntity, "validation failed", screen.Errors...)
	default:
		next(ctx)
	}
}

// bufferedBody replays a body, and then the error that ended it.
type bufferedBody struct {
	text *bytes.Reader
	err  error
}

// Read implements io.Reader.
func (b *bufferedBody) Read(p []byte) (int, error) {
	if b.text.Len() == 0 && b.err != nil {
		return 0, b.err
	}
	return b.text.Read(p)
}

// bodyScreen collects the first errors of well-formed JSON, in huma's words.
type bodyScreen struct {
	registry huma.Registry
	huma.ValidateResult
}

func (s *bodyScreen) isFull() bool { return len(s.Errors) > maxListedErrors }

// addError adds an error that quotes no value.
func (s *bodyScreen) addError(location, message string) {
	s.Errors = append(s.Errors, &huma.ErrorDetail{Message: message, Location: location, Value: map[string]any{}})
}

func (s *bodyScreen) checkValue(schema *huma.Schema, location string, text []byte) error {
	for schema.Ref != "" {
		schema = s.registry.SchemaFromRef(schema.Ref)
	}
	switch {
	case schema.Type == "": // any value is allowed
		return nil
	case text[0] == '{' && schema.Type == huma.TypeObject:
		return s.checkObject(schema, location, text)
	case text[0] == '[' && schema.Type == huma.TypeArray:
		return s.checkArray(schema, location, text)
	case text[0] == '{' || text[0] == '[':
		s.addError(location, "expected "+schema.Type)
		return nil
	}
	var scalar any
	if err := json.Unmarshal(text, &scalar); err != nil {
		return fmt.Errorf("%s: %w", location, err)
	}
	path := huma.NewPathBuffer([]byte(location), len(location))
	huma.Validate(s.registry, schema, path, huma.ModeWriteToServer, scalar, &s.ValidateResult)
	return nil
}

func (s *bodyScreen) checkObject(schema *huma.Schema, location string, text []byte) error {
	missing := slices.Clone(schema.Required)
	err := s.visitMembers(text, func(name string, value []byte) error {
		name, property := findProperty(schema, name)
		missing = slices.DeleteFunc(missing, func(required string) bool { return required == name })
		inner := location + "." + problem.Truncate(name, problem.MaxQuotedBytes/2)
		isOmitted := string(value) == "null" && !slices.Contains(schema.Required, name)
		switch {
		case property == nil && schema.AdditionalProperties == false:
			s.addError(inner, validation.MsgUnexpectedProperty)
		case property != nil && !isOmitted:
			return s.checkValue(property, inner, value)
		}
		return nil
	})
	for _, name := range missing { // if the walk stopped early, these come too late to be listed
		s.addError(location, fmt.Sprintf(validation.MsgExpectedRequiredProperty, name))
	}
	return err
}

// findProperty returns a field's declared name and its schema, or nil. Like huma, it ignores case.
func findProperty(object *huma.Schema, name string) (string, *huma.Schema) {
	for declared, property := range object.Properties {
		if strings.EqualFold(declared, name) {
			return declared, property
		}
	}
	additional, _ := object.AdditionalProperties.(*huma.Schema)
	return name, additional
}

func (s *bodyScreen) checkArray(schema *huma.Schema, location string, text []byte) error {
	count := 0
	return s.visitMembers(text, func(_ string, item []byte) error {
		count++
		switch {
		case schema.MaxItems == nil || count <= *schema.MaxItems:
			return s.checkValue(schema.Items, fmt.Sprintf("%s[%d]", location, count-1), item)
		case count == *schema.MaxItems+1:
			s.addError(location, fmt.Sprintf(validation.MsgExpectedMaxItems, *schema.MaxItems))
		}
		return nil
	})
}

// visitMembers calls visit for the fields of an object or the items of an array, until there are enough errors.
func (s *bodyScreen) visitMembers(container []byte, visit func(name string, value []byte) error) error {
	decoder := json.NewDecoder(bytes.NewReader(container))
	if _, err := decoder.Token(); err != nil {
		return err
	}
	var value json.RawMessage
	for decoder.More() && !s.isFull() {
		name := ""
		if container[0] == '{' {
			token, err := decoder.Token()
			if err != nil {
				return err
			}
			name = token.(string)
		}
		if err := decoder.Decode(&value); err != nil {
			return err
		}
		if err := visit(name, value); err != nil {
			return err
		}
	}
	return nil
}
