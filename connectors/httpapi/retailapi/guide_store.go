package retailapi

import (
	"net/http"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

var guidesOnly = access.Allow(access.ScopeOwn, access.RoleGuide)

// WorkInput has the parameters of a list of a store's work. It is exported because huma reads only such embedded fields.
type WorkInput struct {
	route.ReadInput
	Location string `query:"location" doc:"the store; defaults to the token's location if the token has only one"`
	Limit    int    `query:"limit" minimum:"1" maximum:"100" default:"20" doc:"maximum number of items"`
}

// chooseStore returns the store that a request is about, if its caller has it.
func chooseStore(c *access.Caller, named string) (string, error) {
	if named == "" && len(c.Locations) == 1 {
		return c.Locations[0], nil
	}
	if named == "" {
		return "", problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
			"location is required, because the token has access to more than one location")
	}
	if err := c.RequireLocation("this request", named); err != nil {
		return "", err
	}
	return named, backend.CheckKey("location", named)
}

func keepFirst[T any](items []T, most int) []T { return items[:min(len(items), most)] }
