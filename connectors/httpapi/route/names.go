package route

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// Names adds to an answer what its products, locations and employees are called. So no answer needs a field for that,
// nothing stores a name, and a write pays nothing. It sees an answer as the caller gets it, after all narrowing.
// Its zero value adds nothing.
type Names struct {
	// Read returns those names that exist, and that the request's caller may see.
	Read func(ctx context.Context, ids Mentions) (NamedProducts, DisplayNames, error)
	// ExceptPaths are the routes that provide their names themselves.
	ExceptPaths []string
}

// ProductName is what a product is called.
type ProductName struct {
	Name    string          `json:"name"`              // the product's name
	Style   string          `json:"style,omitempty"`   // the style that the product is a variant of
	Variant []ProductOption `json:"variant,omitempty"` // the attributes that distinguish the variant
}

// ProductOption is a part of a product's variant.
type ProductOption struct {
	Name  string `json:"name" example:"size"` // the attribute's name
	Value string `json:"value" example:"M"`   // the attribute's value
}

// NamedProducts are the members that an answer with SKUs gets.
type NamedProducts struct {
	Products map[string]ProductName `json:"products,omitempty"`
	Error    string                 `json:"products_error,omitempty"`
}

// DisplayNames are the members that an answer with locations or employees gets.
type DisplayNames struct {
	LocationNames map[string]string `json:"location_names,omitempty" doc:"for reads: the current names of the locations in this response, by id"`
	StaffNames    map[string]string `json:"staff_names,omitempty" doc:"for reads: the current names of the employees in this response, by id, if the token may see them"`
	NamesError    string            `json:"names_error,omitempty" doc:"why the names of locations and employees could not be read; the rest of the response is complete"`
}

// nameKinds says which names a route's answers get.
type nameKinds struct{ hasProducts, hasDisplayNames bool }

// admitRoute returns which names a registered route's answers get, and describes them.
func (n *Names) admitRoute(s *Schemas, op *huma.Operation, route *Route) (kinds nameKinds) {
	success := op.Responses["200"]
	isRead := op.Method == http.MethodGet || route.ReadsOnly
	if n.Read == nil || !isRead || route.Verbatim || route.Streams || success == nil || slices.Contains(n.ExceptPaths, op.Path) {
		return kinds
	}
	content := success.Content["application/json"]
	if content == nil || s.resolve(content.Schema) == nil {
		return kinds
	}
	members := s.resolve(content.Schema).Properties
	if members == nil {
		return kinds // the answer is no object
	}
	// A user's own answer may have such members. Ours are recognised by the member for their error.
	if members["products"] == nil || members["products_error"] != nil {
		kinds.hasProducts = s.hasMember(content.Schema, []string{"sku"}, map[*huma.Schema]bool{})
	}
	if members["location_names"] == nil && members["staff_names"] == nil || members["names_error"] != nil {
		kinds.hasDisplayNames = s.hasMember(content.Schema, displayNameSigns, map[*huma.Schema]bool{})
	}
	if kinds.hasProducts {
		members["products"] = &huma.Schema{Type: huma.TypeObject, AdditionalProperties: s.DescribeType(reflect.TypeFor[ProductName]()),
			Description: "for reads: the current names of the products in this response, by SKU; " +
				"absent if no product has a name, style or variant"}
		members["products_error"] = &huma.Schema{Type: huma.TypeString,
			Description: "why product names could not be read; the rest of the response is complete"}
	}
	if kinds.hasDisplayNames {
		describeDisplayNames(members)
	}
	return kinds
}

func describeDisplayNames(members map[string]*huma.Schema) {
	for field := range reflect.TypeFor[DisplayNames]().Fields() {
		schema := &huma.Schema{Type: huma.TypeString, Description: field.Tag.Get("doc")}
		if field.Type.Kind() == reflect.Map {
			schema.Type, schema.AdditionalProperties = huma.TypeObject, &huma.Schema{Type: huma.TypeString}
		}
		members[strings.TrimSuffix(field.Tag.Get("json"), ",omitempty")] = schema
	}
}

// resolve follows a reference.
func (s *Schemas) resolve(schema *huma.Schema) *huma.Schema {
	if schema != nil && schema.Ref != "" {
		return s.registry.SchemaFromRef(schema.Ref)
	}
	return schema
}

// hasMember reports whether a schema has one of some members, at any depth.
func (s *Schemas) hasMember(schema *huma.Schema, names []string, seen map[*huma.Schema]bool) bool {
	schema = s.resolve(schema)
	if schema == nil || seen[schema] {
		return false
	}
	seen[schema] = true
	parts := slices.Concat([]*huma.Schema{schema.Items}, schema.AnyOf, schema.OneOf, schema.AllOf)
	for name, property := range schema.Properties {
		if slices.Contains(names, name) {
			return true
		}
		parts = append(parts, property)
	}
	return slices.ContainsFunc(parts, func(part *huma.Schema) bool { return s.hasMember(part, names, seen) })
}

// addToAnswer prepares a request of such a route.
func (n *Names) addToAnswer(ctx huma.Context, kinds nameKinds) {
	r := ctx.(*requestContext)
	r.humaContext = &namingContext{r.humaContext, n, kinds}
}

// namingContext ends a JSON object with the names of what it mentions. The object must come in one write.
type namingContext struct {
	humaContext
	names *Names
	kinds nameKinds
}

// BodyWriter implements huma.Context.
func (c *namingContext) BodyWriter() io.Writer { return c }

// Write implements io.Writer.
func (c *namingContext) Write(object []byte) (int, error) {
	named, err := c.addNames(object)
	if err != nil {
		return 0, err
	}
	if _, err := c.humaContext.BodyWriter().Write(named); err != nil {
		return 0, err
	}
	return len(object), nil
}

func (c *namingContext) addNames(object []byte) ([]byte, error) {
	end := bytes.LastIndexByte(object, '}')
	if c.Status() != http.StatusOK || end < 0 || object[0] != '{' {
		return object, nil
	}
	ids := findMentions(object)
	if !c.kinds.hasProducts {
		ids.SKUs = nil
	}
	if !c.kinds.hasDisplayNames {
		ids.Locations, ids.Staff = nil, nil
	}
	products, others := c.names.Find(c.Context(), ids)
	if products.Error+others.NamesError == "" && len(products.Products)+len(others.LocationNames)+len(others.StaffNames) == 0 {
		return object, nil
	}
	var members bytes.Buffer
	if err := writeJSON(&members, addedMembers{products, others}); err != nil {
		return nil, err
	}
	return slices.Concat(object[:end], []byte(","), bytes.TrimSpace(members.Bytes())[1:], object[end+1:]), nil
}

type addedMembers struct {
	NamedProducts
	DisplayNames
}

// Find returns the members that an answer gets for some ids. A failure is one of these members, because the answer
// is worth more than its names.
func (n *Names) Find(ctx context.Context, ids Mentions) (NamedProducts, DisplayNames) {
	hasProducts, hasOthers := len(ids.SKUs) > 0, len(ids.Locations)+len(ids.Staff) > 0
	if n.Read == nil || !hasProducts && !hasOthers {
		return NamedProducts{}, DisplayNames{}
	}
	products, others, err := n.Read(ctx, Mentions{sortUnique(ids.SKUs), sortUnique(ids.Locations), sortUnique(ids.Staff)})
	if err != nil && hasProducts {
		products.Error = err.Error()
	}
	if err != nil && hasOthers {
		others.NamesError = err.Error()
	}
	return products, others
}

func sortUnique(ids []string) []string {
	slices.Sort(ids)
	return slices.Compact(ids)
}
