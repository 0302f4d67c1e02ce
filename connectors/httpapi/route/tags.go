package route

import (
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// Tag groups operations in the OpenAPI document. A generated client has a module or class for each tag,
// so a released operation must keep its tag.
type Tag struct {
	Name, Description string
	// Resources are the first segments of the operations' paths, without /v1: "things" for /v1/things/{id}.
	Resources []string
}

// otherTag has the operations that no tag claims, such as the lookups and lists of a user's operators.
var otherTag = Tag{Name: "topology", Description: "The other queries, lookups and lists of this cluster's topology."}

// tagOperation gives an operation the first tag that claims its path, and lists that tag in the document.
func (r *Router) tagOperation(op *huma.Operation) {
	resource, _, _ := strings.Cut(strings.TrimPrefix(op.Path[1:], "v1/"), "/")
	tag := otherTag
	if i := slices.IndexFunc(r.tags, func(t Tag) bool { return slices.Contains(t.Resources, resource) }); i >= 0 {
		tag = r.tags[i]
	}
	op.Tags = []string{tag.Name}
	document := r.Document()
	if !slices.ContainsFunc(document.Tags, func(t *huma.Tag) bool { return t.Name == tag.Name }) {
		document.Tags = append(document.Tags, &huma.Tag{Name: tag.Name, Description: tag.Description})
	}
}
