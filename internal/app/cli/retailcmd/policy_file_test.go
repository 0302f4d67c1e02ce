package retailcmd

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

func TestPolicyFilesTakeDurations(t *testing.T) {
	var sent []byte
	server := policies(t, func(r *http.Request) {
		var err error
		if sent, err = io.ReadAll(r.Body); err != nil {
			t.Error(err)
		}
	})
	const text = "name: allocation\nallocation:\n  order_timeout_us: 45s\n  reservation_ttl_us: 14d\n  returns_to: on_hand\n"
	good := clitest.WriteFile(t, t.TempDir(), "p.yaml", text)
	bad := clitest.WriteFile(t, t.TempDir(), "p.yaml", strings.Replace(text, "14d", "2 weeks", 1))

	code, _, errs := run(t, "policy", "publish", "-f", good, "--addr", server)
	if code != ui.ExitOK || !strings.Contains(string(sent), `"reservation_ttl_us":1209600000000`) {
		t.Errorf("policy publish = %d: %s; sent %s", code, errs, sent)
	}
	_, out, errs := run(t, "policy", "diff", "allocation", "-f", good, "--addr", server)
	if !strings.Contains(out, "45000000") || strings.Contains(out, "reservation_ttl_us") {
		t.Errorf("policy diff = %s%s; want the timeout changed, and the lifetime unchanged", out, errs)
	}
	for _, command := range []string{"policy check", "policy publish", "policy diff allocation", "backtest"} {
		args := append(strings.Fields(command), "-f", bad)
		if command != "policy check" {
			args = append(args, "--addr", server)
		}
		code, out, errs := run(t, args...)
		said := out + errs
		if code == ui.ExitOK || !strings.Contains(said, `allocation.reservation_ttl_us: "2 weeks" is not a duration`) ||
			!strings.Contains(said, "(line 4)") {
			t.Errorf("%s = %d: %s; want the field and its line", command, code, said)
		}
	}
}

func TestPolicyHistoryShowsVerifiedAuthors(t *testing.T) {
	const first = `{"name":"reports","version":1,"author":"bob"}`
	const second = `{"name":"reports","version":2,"author":"ann","verified_author":{"kind":"token","name":"ci"}}`
	server := clitest.ServeAnswer(t, 200, `{"current":`+second+`,"history":[`+second+`,`+first+`]}`, nil)
	_, out, errs := run(t, "policy", "history", "reports", "--addr", server)
	if !strings.Contains(out, "ann (verified: token ci)") || !strings.Contains(out, "bob (not verified)") {
		t.Errorf("policy history = %s%s; want who was verified", out, errs)
	}
}
