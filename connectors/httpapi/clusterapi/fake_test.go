package clusterapi_test

import (
	"net/http"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/connectors/httpapi/internal/apitest"
	"anabranch.dev/connectors/httpapi/route"
)

type fake = apitest.Cluster

var (
	running     = apitest.NewRunning
	call        = apitest.Call
	wantProblem = apitest.WantProblem
)

// newHandler serves a small plan over a fake, with the routes of erasures too.
func newHandler(t *testing.T, f *fake) http.Handler {
	t.Helper()
	return apitest.NewHandler(t, apitest.NewPlan(t), f, func(c *httpapi.Config) {
		c.Features = []httpapi.Feature{{AddRoutes: func(r *route.Router, parts backend.Parts) { clusterapi.AddErasureRoutes(r, parts.Cluster) }}}
	})
}
