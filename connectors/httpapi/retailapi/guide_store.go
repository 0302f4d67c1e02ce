package retailapi

import (
	"context"
	"net/http"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

var guidesOnly = access.Allow(access.ScopeOwn, access.RoleGuide)

// WorkInput has the parameters of a list of a store's work. It is exported because huma reads only such embedded fields.
type WorkInput struct {
	route.ReadInput
	Location string `query:"location" doc:"the store; default: the token's, if it has only one"`
	Limit    int    `query:"limit" minimum:"1" maximum:"100" default:"20" doc:"the most items"`
}

// chooseStore returns the store that a request is about, if its caller has it.
func chooseStore(c *access.Caller, named string) (string, error) {
	if named == "" && len(c.Locations) == 1 {
		return c.Locations[0], nil
	}
	if named == "" {
		return "", problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, "location is missing, and the token has more than one")
	}
	if err := c.RequireLocation("a store's work", named); err != nil {
		return "", err
	}
	return named, backend.CheckKey("location", named)
}

// readEach calls read for all items, several at a time, and returns the results that are not nil in the items' order.
func readEach[T, R any](ctx context.Context, items []T, read func(context.Context, T) (*R, error)) ([]R, error) {
	results := make([]*R, len(items))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(questionsAtOnce)
	for i, item := range items {
		group.Go(func() (err error) {
			results[i], err = read(ctx, item)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	found := []R{}
	for _, result := range results {
		if result != nil {
			found = append(found, *result)
		}
	}
	return found, nil
}

func keepFirst[T any](items []T, most int) []T { return items[:min(len(items), most)] }
