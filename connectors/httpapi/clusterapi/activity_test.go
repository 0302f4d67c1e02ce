package clusterapi_test

import (
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/internal/apitest"
)

type sampledCluster struct{ *fake }

func (sampledCluster) ReadResources() []connectors.ResourceSample {
	start := time.Date(2026, 11, 20, 18, 30, 0, 0, time.UTC)
	return []connectors.ResourceSample{
		{Time: start, BusyCores: 0.25, HasArchive: true},
		{Time: start.Add(connectors.ActivityStep), BusyCores: 1.5, MemoryBytes: 4096},
	}
}

func TestOnlyOperatorsSeeResources(t *testing.T) {
	f := running()
	h := apitest.NewHandler(t, apitest.NewPlan(t), f, func(c *httpapi.Config) {
		c.Cluster = sampledCluster{f}
		apitest.AddTokens(c)
	})
	for _, tt := range []struct{ token, query, want, without string }{
		{"operate", "", `"archive_lag_seconds":0}`, "disk_size_bytes"},
		{"operate", "?after=2026-11-20T18:30:00Z", `"memory_bytes":4096`, "archive_lag_seconds"},
		{"operate@here", "", `"points"`, "resources"},
		{"stock", "", `"points"`, "resources"},
	} {
		w := apitest.CallAs(t, h, tt.token, "GET /v1/activity"+tt.query, "")
		if body := w.Body.String(); w.Code != 200 || !strings.Contains(body, tt.want) || strings.Contains(body, tt.without) {
			t.Errorf("activity%s as %s = %d: %s; want %s without %s", tt.query, tt.token, w.Code, body, tt.want, tt.without)
		}
	}
}
