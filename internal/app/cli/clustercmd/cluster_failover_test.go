package clustercmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

func TestSwitchKafkaRepeatsItsRequestUntilDone(t *testing.T) {
	var requests []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		requests = append(requests, string(body))
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"done":%t,"kafka_cluster":"B","groups":[0],
			"inputs":[{"topic":"retail.sales","partition":1,"method":"behind","old_offset":70,"offset":9,"end":9}],
			"outputs":[{"topic":"retail.alerts","checked":8,"missing":3,"unchecked":true,
				"mirrored_until":"2026-11-21T09:00:00.25Z"}]}`, len(requests) > 1)
	}))
	defer server.Close()
	code, out, errs := run(t, "cluster", "switch-kafka", "--dry-run", "--start", "retail.stock=0:5,1:7", "--addr", server.URL)
	if code != ui.ExitOK || len(requests) != 2 || requests[0] != requests[1] ||
		!strings.Contains(requests[0], `"dry_run":true,"starts":{"retail.stock":"0:5,1:7"}`) {
		t.Fatalf("switch-kafka = %d: %s%s after %q; want one request twice", code, out, errs, requests)
	}
	for _, want := range []string{
		"retail.alerts lacks 3 records; to resend them, add --resend retail.alerts",
		"retail.alerts may lack records from after 2026-11-21T09:00:00.250Z",
		"The mirror lacks applied records",
		"Dry run: nothing was changed",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("switch-kafka printed\n%swant %q", out, want)
		}
	}
	if code, _, _ := run(t, "cluster", "switch-kafka", "--start", "retail.stock", "--addr", server.URL); code != ui.ExitUsage {
		t.Errorf("--start without a start = %d; want %d", code, ui.ExitUsage)
	}
}

func TestAcceptGapWarnsOfAMirror(t *testing.T) {
	server := clitest.ServeAnswer(t, 200,
		`{"gaps":[{"topic":"retail.sales","reason":"topic_recreated","from":70,"old_records":true}]}`, nil)
	code, out, errs := run(t, "cluster", "accept-gap", "--dry-run", "--addr", server)
	if code != ui.ExitOK || !strings.Contains(out, "may be a mirror") || !strings.Contains(out, "nothing was changed") {
		t.Errorf("accept-gap = %d: %s%s; want a warning and no change", code, out, errs)
	}
}
