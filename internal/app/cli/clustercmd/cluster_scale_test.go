package clustercmd

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/ui"
)

// Helm takes the exit code for the result, so a removal that cannot end must fail.
func TestScaleFailsWhenNodesCannotLeave(t *testing.T) {
	const staying = `{"node":"shop-0","state":"member"},{"node":"shop-1","state":"member"},{"node":"shop-2","state":"member"},`
	const leaving = staying + `{"node":"shop-3","state":"leaving"}`
	for want, status := range map[string]string{
		"node shop-3 can't leave: group 0 needs its replica":                `"nodes":[` + leaving + `],"layout":{"replication_factor":3,"blocked":"node shop-3 can't leave: group 0 needs its replica"}`,
		"node other does not answer":                                        `"nodes":[` + leaving + `],"layout":{"replication_factor":3,"moves_left":1,"move":{"to":"other","waiting":"node other does not answer"}}`,
		"lower cluster.replication_factor first, which is 4":                `"nodes":[` + leaving + `],"layout":{"replication_factor":4}`,
		"node other must remain in the cluster but is unreachable: refused": `"nodes":[` + leaving + `,{"node":"other","unreachable":"refused"}]`,
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if _, err := io.WriteString(w, `{"node":"shop-0",`+status+`}`); err != nil || r.Method != http.MethodGet {
				t.Errorf("%s %s: %v; want no change of members", r.Method, r.URL, err)
			}
		}))
		code, out, errs := run(t, "cluster", "scale", "shop", "3", "--remove", "--addr", s.URL, "--wait", "1ns")
		if s.Close(); code == ui.ExitOK || out != "" || !strings.Contains(errs, want) {
			t.Errorf("scale = %d: %s%s\nwant it to fail with %q", code, out, errs, want)
		}
	}
}

func TestSurplusIsRuledOutOnlyByDenial(t *testing.T) {
	for _, c := range []struct {
		host string
		err  error
		want bool
	}{
		{"shop-2.nodes", nil, false},
		{"shop-3.nodes", nil, true},
		{"shop-4.nodes", nil, true},
		{"shop-3.nodes", &net.DNSError{IsTimeout: true}, true},
	} {
		lookUp := func(_ context.Context, host string) ([]string, error) {
			if host == c.host {
				return nil, c.err
			}
			return nil, &net.DNSError{IsNotFound: true}
		}
		sc := scaling{name: "shop", count: 3}
		if got := sc.maySurplusRun(t.Context(), lookUp, "nodes"); got != c.want {
			t.Errorf("maySurplusRun(%s gives %v) = %t; want %t", c.host, c.err, got, c.want)
		}
	}
}
