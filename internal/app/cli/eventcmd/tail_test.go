package eventcmd

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/ui"
)

// The node breaks off in the middle of every second record.
func TestTailFormats(t *testing.T) {
	const record = `{"id":"d-1","why":"a\nb","none":[],"lines":[{"id":1.50,"sku":"mug","note":""}]}`
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		ui.Printf(w, ": live\n\nevent: lost\ndata: {\"records\":3}\n\nid: d-1\nevent: made\ndata: %s\n\nid: d-2\nevent: made\ndata: {", record)
	}))
	t.Cleanup(node.Close)
	for format, want := range map[string]string{"json": record, "yaml": "---\nid: d-1", "table": `d-1  why="a\nb" lines=[{id=1.50 sku=mug}]`} {
		code, out, errs := run(t, "tail", "--limit", "2", "-o", format, "--addr", node.URL)
		if code != ui.ExitOK || strings.Count(out, want+"\n") != 2 || !strings.Contains(errs, "3 records missed") || !strings.Contains(errs, "is unreachable") {
			t.Errorf("%s = %d: %s%s", format, code, out, errs)
		}
	}
}

func TestTailEscapesControls(t *testing.T) {
	const feed = "id: d\u202e\nevent: made\ndata: {\"a\u009b\":\"b\u202e\",\"c\":\"👩\u200d👧\"}\n\nid: e&\x7f\nevent: made\ndata: {\"id\":\"e&\x7f\"}\n\n"
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		if _, err := w.Write([]byte(feed)); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(node.Close)
	for format, want := range map[string]string{
		"table": `d\u202e  a\u009b="b\u202e" c=` + "👩\u200d👧\n",
		"json":  `{"a\u009b":"b\u202e","c":"` + "👩\u200d👧\"}\n" + `{"id":"e&\u007f"}`,
	} {
		if code, out, errs := run(t, "tail", "--limit", "2", "-o", format, "--addr", node.URL); code != ui.ExitOK || !strings.Contains(out, want) {
			t.Errorf("%s = %d: %q%s; want %q", format, code, out, errs, want)
		}
	}
}
