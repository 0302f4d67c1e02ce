package route

import (
	"bytes"
	"encoding/json"
	"io"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/wire"
)

// UnknownNames are what a request has said in vain. Every answer names them.
type UnknownNames struct {
	Fields     []string `json:"unknown_fields,omitempty"`
	Parameters []string `json:"unknown_parameters,omitempty"`
	Dropped    []string `json:"dropped_fields,omitempty"` // they have named what the caller may not touch

	byMember        map[int][]string // fields, by an event's place in the body
	droppedByMember map[int][]string
}

// FindUnknownNames returns those of a request, for a handler's huma.Resolver. A stream has none.
func FindUnknownNames(ctx huma.Context) *UnknownNames { return &ctx.(*requestContext).unknown }

// NoteField adds a field that was ignored in a member of the body. Members count from 0.
func (u *UnknownNames) NoteField(member int, field string) {
	if u.byMember == nil {
		u.byMember = map[int][]string{}
	}
	u.byMember[member] = wire.AddUnknownName(u.byMember[member], field)
	u.Fields = wire.AddUnknownName(u.Fields, field)
}

// ListFields returns the fields that were ignored in one member of the body.
func (u *UnknownNames) ListFields(member int) []string { return u.byMember[member] }

// NoteDropped adds the fields of a member of the body that have lost a value.
func (u *UnknownNames) NoteDropped(member int, fields []string) {
	for _, field := range fields {
		if u.droppedByMember == nil {
			u.droppedByMember = map[int][]string{}
		}
		u.droppedByMember[member] = wire.AddUnknownName(u.droppedByMember[member], field)
		u.Dropped = wire.AddUnknownName(u.Dropped, field)
	}
}

// ListDropped returns the fields that have lost a value in one member of the body.
func (u *UnknownNames) ListDropped(member int) []string { return u.droppedByMember[member] }

func (u *UnknownNames) isEmpty() bool {
	return u.Fields == nil && u.Parameters == nil && u.Dropped == nil
}

// setHeaders names them as lists of quoted strings.
func (u *UnknownNames) setHeaders(ctx huma.Context) {
	set := func(header string, names []string) {
		var quoted []string
		for _, name := range names {
			quoted = append(quoted, strconv.QuoteToASCII(name))
		}
		if quoted != nil {
			ctx.SetHeader(header, strings.Join(quoted, ", "))
		}
	}
	set("Anabranch-Unknown-Fields", u.Fields)
	set("Anabranch-Unknown-Parameters", u.Parameters)
}

// AllowUnknownNames adds the members of [UnknownNames] to an operation's answers that allow no others.
func (s *Schemas) AllowUnknownNames(op *huma.Operation) {
	names := &huma.Schema{Type: huma.TypeArray, Items: &huma.Schema{Type: huma.TypeString},
		Description: "unknown names in the request, which were ignored"}
	s.allowMember(op, "unknown_fields", names)
	s.allowMember(op, "unknown_parameters", names)
}

func (s *Schemas) allowMember(op *huma.Operation, name string, member *huma.Schema) {
	for _, response := range op.Responses {
		for _, content := range response.Content {
			schema := s.resolve(content.Schema)
			if schema == nil || schema.AdditionalProperties != false || schema.Properties[name] != nil {
				continue
			}
			schema.Properties[name] = member
		}
	}
}

// remarks are what an answer says about its request.
type remarks struct {
	*UnknownNames
	Off []FeatureOff `json:"off,omitempty"`
}

// namingWriter puts remarks first in a JSON object, which must come in one write.
type namingWriter struct {
	body    io.Writer
	remarks remarks
}

// Write implements io.Writer.
func (w namingWriter) Write(object []byte) (int, error) {
	members, isObject := bytes.CutPrefix(object, []byte("{"))
	if !isObject {
		return w.body.Write(object)
	}
	named, err := json.Marshal(w.remarks)
	if err != nil {
		return 0, err
	}
	if named = named[:len(named)-1]; !bytes.HasPrefix(members, []byte("}")) {
		named = append(named, ',')
	}
	if _, err := w.body.Write(append(named, members...)); err != nil {
		return 0, err
	}
	return len(object), nil
}
