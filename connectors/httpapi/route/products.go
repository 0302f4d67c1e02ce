package route

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"
)

// ProductNames adds to an answer what the products in it are called. So no answer needs a field for that, nothing
// stores a name, and a write pays nothing. It sees an answer as the caller gets it, after all narrowing. Its zero value adds nothing.
type ProductNames struct {
	// Read returns those of some SKUs that have names, and that the request's caller may see.
	Read func(ctx context.Context, skus []string) (map[string]ProductName, error)
	// ExceptPaths are the routes whose answers have the names themselves.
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

// NamedProducts are the members that an answer gets.
type NamedProducts struct {
	Products map[string]ProductName `json:"products,omitempty"`
	Error    string                 `json:"products_error,omitempty"`
}

// skuMembers are the members of an answer whose text, or list of texts, is SKUs.
var skuMembers = []string{"sku", "viewed", "tried"}

// admitRoute reports whether a registered route's answers get names, and then describes them.
func (n *ProductNames) admitRoute(s *Schemas, op *huma.Operation, route *Route) bool {
	success := op.Responses["200"]
	isRead := op.Method == http.MethodGet || route.ReadsOnly
	if n.Read == nil || !isRead || route.Verbatim || route.Streams || success == nil || slices.Contains(n.ExceptPaths, op.Path) {
		return false
	}
	content := success.Content["application/json"]
	if content == nil || !s.hasSKU(content.Schema, map[*huma.Schema]bool{}) {
		return false
	}
	members := s.resolve(content.Schema).Properties
	if own := members["products"]; members == nil || own != nil && members["products_error"] == nil {
		return false // the answer is no object, or a user's own that has such a member
	}
	members["products"] = &huma.Schema{Type: huma.TypeObject, AdditionalProperties: s.DescribeType(reflect.TypeFor[ProductName]()),
		Description: "for reads: the current names of the products in this response, by SKU; " +
			"absent if no product has a name, style or variant"}
	members["products_error"] = &huma.Schema{Type: huma.TypeString,
		Description: "why product names could not be read; the rest of the response is complete"}
	return true
}

// resolve follows a reference.
func (s *Schemas) resolve(schema *huma.Schema) *huma.Schema {
	if schema != nil && schema.Ref != "" {
		return s.registry.SchemaFromRef(schema.Ref)
	}
	return schema
}

func (s *Schemas) hasSKU(schema *huma.Schema, seen map[*huma.Schema]bool) bool {
	schema = s.resolve(schema)
	if schema == nil || seen[schema] {
		return false
	}
	seen[schema] = true
	parts := slices.Concat([]*huma.Schema{schema.Items}, schema.AnyOf, schema.OneOf, schema.AllOf)
	for _, property := range schema.Properties {
		parts = append(parts, property)
	}
	return schema.Properties["sku"] != nil || slices.ContainsFunc(parts, func(part *huma.Schema) bool { return s.hasSKU(part, seen) })
}

// addToAnswer prepares a request of such a route.
func (n *ProductNames) addToAnswer(ctx huma.Context) {
	r := ctx.(*requestContext)
	r.humaContext = &productContext{r.humaContext, n}
}

// productContext ends a JSON object with the names of its products. The object must come in one write.
type productContext struct {
	humaContext
	names *ProductNames
}

// BodyWriter implements huma.Context.
func (c *productContext) BodyWriter() io.Writer { return c }

// Write implements io.Writer.
func (c *productContext) Write(object []byte) (int, error) {
	named, err := c.addNames(object)
	if err != nil {
		return 0, err
	}
	if _, err := c.humaContext.BodyWriter().Write(named); err != nil {
		return 0, err
	}
	return len(object), nil
}

func (c *productContext) addNames(object []byte) ([]byte, error) {
	end := bytes.LastIndexByte(object, '}')
	if c.Status() != http.StatusOK || end < 0 || object[0] != '{' {
		return object, nil
	}
	skus := findSKUs(object)
	if len(skus) == 0 {
		return object, nil
	}
	var named NamedProducts
	var err error
	if named.Products, err = c.names.Read(c.Context(), skus); err != nil {
		named.Error = err.Error() // the answer is worth more than its names
	} else if len(named.Products) == 0 {
		return object, nil
	}
	var members bytes.Buffer
	if err := writeJSON(&members, named); err != nil {
		return nil, err
	}
	return slices.Concat(object[:end], []byte(","), bytes.TrimSpace(members.Bytes())[1:], object[end+1:]), nil
}

// findSKUs returns the SKUs of a compact JSON document, each once. It decodes only their values, since an answer may have
// megabytes. A text can't be taken for a member's name, because its quotes are escaped.
func findSKUs(doc []byte) (skus []string) {
	for _, member := range skuMembers {
		name := []byte(`"` + member + `":`)
		for _, rest, found := bytes.Cut(doc, name); found; _, rest, found = bytes.Cut(rest, name) {
			var value any
			if json.NewDecoder(bytes.NewReader(rest)).Decode(&value) != nil {
				continue
			}
			values, isList := value.([]any)
			if !isList {
				values = []any{value}
			}
			for _, v := range values {
				if sku, _ := v.(string); sku != "" {
					skus = append(skus, sku)
				}
			}
		}
	}
	slices.Sort(skus)
	return slices.Compact(skus)
}
