package retailapi

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
)

// NarrowCustomerPage is narrowCustomerPage.
var NarrowCustomerPage = narrowCustomerPage

// FindBrandID is [homeFinder.findBrandID].
func FindBrandID(ctx context.Context, stages *backend.Stages, name, brand string) (string, error) {
	return (&homeFinder{stages: stages}).findBrandID(ctx, name, brand, connectors.Linearizable)
}
