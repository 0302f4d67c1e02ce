package retailapi_test

import (
	"net/http"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/internal/apitest"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

type (
	fake          = apitest.Cluster
	depotQuestion = apitest.DepotQuestion
)

var (
	running          = apitest.NewRunning
	fakeWithAnswers  = apitest.NewAnswering
	addTokens        = apitest.AddTokens
	call             = apitest.Call
	callAs           = apitest.CallAs
	wantProblem      = apitest.WantProblem
	serve            = apitest.Serve
	readUntil        = apitest.ReadUntil
	openFeedAs       = apitest.OpenFeedAs
	declareLookup    = apitest.DeclareLookup
	newDepotQuestion = apitest.NewDepotQuestion
)

func newPlan(t *testing.T) *topology.Plan {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// newHandler serves the retail plan with all features over a fake.
func newHandler(t *testing.T, f *fake, change func(*httpapi.Config)) http.Handler {
	t.Helper()
	return apitest.NewHandler(t, newPlan(t), f, func(c *httpapi.Config) {
		c.Features = retailapi.Features()
		if change != nil {
			change(c)
		}
	})
}
