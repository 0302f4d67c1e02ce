package httpapi_test

import (
	"net/http"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/internal/apitest"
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
	declareLookup    = apitest.DeclareLookup
	newDepotQuestion = apitest.NewDepotQuestion
)

// newHandler serves a small plan over a fake, without any feature.
func newHandler(t *testing.T, f *fake, change func(*httpapi.Config)) http.Handler {
	t.Helper()
	return apitest.NewHandler(t, apitest.NewPlan(t), f, change)
}
