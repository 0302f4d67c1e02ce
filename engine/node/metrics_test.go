package node

import (
	"net/http/httptest"
	"strings"
	"testing"
)

func TestMetrics(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	produce(t, b.Addr(), lines(0, 10)...)
	r := start(t, newConfig(t, t.TempDir(), b.Addr()))
	r.ready()
	expectOnce(t, b.Addr(), "a", 10)
	w := httptest.NewRecorder()
	r.cfg.Metrics.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	for _, want := range []string{
		"anabranch_node_ready 1",
		`anabranch_group_leader{group="0"} 1`,
		`anabranch_outbox_records_total{group="0",type="total"} 10`,
		`anabranch_source_lag_records{group="0",partition="0",topic="numbers"} 0`,
		`anabranch_delivery_operations_total{group="0",operation="open",outcome="ok"} 1`,
		"anabranch_log_fsync_seconds_count",
	} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("/metrics lacks %q", want)
		}
	}
	r.mustEnd()
}
