package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/engine/verify"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
)

// A cluster is well while it runs, and what it leaves after kill -9 as well; a
// bit that turns is named.
func TestVerify(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	d := process.StartDev(t, "--data", dir, "--nodes", "3")
	d.AwaitOutput(firstDecision)
	process.WaitUntil(t, process.Timeout, "all nodes ready and well", func() bool {
		code, out := d.RunCommand("verify")
		return code == ui.ExitOK && strings.Contains(out, "n1, n2, n3") && strings.Contains(out, "nothing is off")
	})
	if code, out, errs := run(t, "verify", dir); code != ui.ExitFailed || !strings.Contains(errs, "in use by another process") {
		t.Errorf("verify of a directory in use = %d: %s%s", code, out, errs)
	}
	d.Kill()
	if r := verified(t, dir); len(r.Replicas) != 3 || r.Replicas[0].Records == 0 {
		t.Errorf("after kill -9: %+v; want three logs to be read", r.Replicas)
	}
	d = process.StartDev(t, "--data", dir, "--nodes", "3")
	d.AwaitOutput(firstDecision)
	if code := d.Interrupt(); code != ui.ExitOK {
		t.Fatalf("Ctrl-C: exit code %d:\n%s", code, d.Output())
	}
	for _, a := range verified(t, dir).Replicas {
		if a.Records == 0 || a.Rows == 0 || a.Applied == 0 {
			t.Errorf("replica %+v; want records and rows to be read", a)
		}
	}
	turnBit(t, filepath.Join(dir, "n2", "group-0", "log"))
	code, out, errs := run(t, "verify", dir)
	if code != ui.ExitFindings || !strings.Contains(out, "n2        0  record  log record ") || !strings.Contains(out, "\nrecord: Log entries are unreadable.") || errs != "anabranch: 1 finding\n" {
		t.Errorf("verify with a bad record = %d:\n%s%s", code, out, errs)
	}
}

// verified is what is said of a directory in which nothing is off.
func verified(t *testing.T, dir string) (r verify.Report) {
	t.Helper()
	code, out, errs := run(t, "verify", dir, "-o", "json")
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != ui.ExitOK || len(r.Findings) != 0 {
		t.Fatalf("verify = %d, %v: %s%s", code, err, out, errs)
	}
	return r
}

// turnBit turns a bit of a log's second half.
func turnBit(t *testing.T, log string) {
	t.Helper()
	list, err := filepath.Glob(filepath.Join(log, "*.wal"))
	if err != nil || len(list) == 0 {
		t.Fatalf("log files %v, %v", list, err)
	}
	var file string // the fullest: another one begins where a new leader has cut off the end
	var b []byte
	end := 0
	for _, name := range list {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if used := len(bytes.TrimRight(text, "\x00")); used > end {
			file, b, end = name, text, used
		}
	}
	word := regexp.MustCompile(`[a-z]{6}`).FindIndex(b[end/2:]) // of a record: one letter may be part of a checksum that nobody reads
	if word == nil {
		t.Fatalf("no text in the second half of %s", file)
	}
	b[end/2+word[0]+3] ^= 4
	if err := os.WriteFile(file, b, 0o644); err != nil {
		t.Fatal(err)
	}
}
