package route

import (
	"maps"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/contract"
)

// CompleteDocument describes the fields of the bodies that huma has derived, and opens the objects and enums of
// responses. Call it once, after the last route was added.
func (r *Router) CompleteDocument() {
	s := r.Schemas
	// No operation refers to this schema, but released documents have it, and so do the clients generated from them.
	// huma omits a schema without a reference.
	r.Document().Extensions = map[string]any{
		"x-legacy-schemas": []*huma.Schema{s.registry.Schema(reflect.TypeFor[huma.ErrorModel](), true, "")},
	}
	for name, schema := range s.registry.Map() {
		if t := s.findDerivedType(name); t != nil {
			contract.DescribeFields(schema, t)
		}
	}
	inRequests, inResponses := map[*huma.Schema]bool{}, map[*huma.Schema]bool{}
	for _, item := range r.Document().Paths {
		for _, op := range []*huma.Operation{item.Get, item.Post, item.Put, item.Delete} {
			if op == nil {
				continue
			}
			if op.RequestBody != nil {
				s.collectContent(op.RequestBody.Content, inRequests)
			}
			for _, response := range op.Responses {
				s.collectContent(response.Content, inResponses)
			}
		}
	}
	for object := range inResponses {
		if inRequests[object] { // huma validates requests against these very schemas
			continue
		}
		if object.AdditionalProperties == false { // a later release may add fields
			object.AdditionalProperties = nil
		}
		for _, field := range object.Properties {
			contract.OpenEnum(field)
		}
	}
}

// findDerivedType returns the Go type from which huma has derived a named schema, or nil.
func (s *Schemas) findDerivedType(name string) reflect.Type {
	return s.registry.TypeFromRef(referTo(name).Ref)
}

func (s *Schemas) collectContent(content map[string]*huma.MediaType, objects map[*huma.Schema]bool) {
	for _, media := range content {
		s.collectObjects(media.Schema, objects)
	}
}

// collectObjects adds the schemas with properties that a schema is or contains.
func (s *Schemas) collectObjects(schema *huma.Schema, objects map[*huma.Schema]bool) {
	schema = s.resolve(schema)
	if schema == nil || objects[schema] {
		return
	}
	if len(schema.Properties) > 0 {
		objects[schema] = true
	}
	for _, property := range schema.Properties {
		s.collectObjects(property, objects)
	}
	values, _ := schema.AdditionalProperties.(*huma.Schema)
	for _, part := range slices.Concat([]*huma.Schema{schema.Items, values}, schema.AnyOf, schema.OneOf, schema.AllOf) {
		s.collectObjects(part, objects)
	}
}

// ListTypes returns the Go types of the responses, and of the requests that are not events, in no order.
func (s *Schemas) ListTypes() []reflect.Type {
	types := slices.Collect(maps.Keys(s.outputs))
	for name := range s.registry.Map() {
		if t := s.findDerivedType(name); t != nil {
			types = append(types, t)
		}
	}
	return types
}
