package cli

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func wantResult(t *testing.T, plan func() (*topology.Plan, error), wantCode int, want string, args ...string) {
	t.Helper()
	code, out, errs := clitest.Run(t, &Program{Name: "tally", Version: "dev", Plan: plan}, args...)
	if code != wantCode || !strings.Contains(out+errs, want) {
		t.Errorf("%v = %d: %s%s; want %d and %q", args, code, out, errs, wantCode, want)
	}
}

func TestArchiveUsage(t *testing.T) {
	const to = "2026-11-23T09:41:00Z"
	for want, args := range map[string][]string{
		"--config is missing":  {"list"},
		"with its zone":        {"restore", "new", "--to", "2026-11-23T09:41:00"},
		`--to is ""`:           {"restore", "new", "--to", ""},
		"--without needs --to": {"restore", "new", "--without", "erp"},
		"want SOURCE":          {"restore", "new", "--to", to, "--without", "=added"},
		"mutually exclusive":   {"restore", "new", "--to", to, "--without", "erp", "--state-only"},
		"--from is after --to": {"verify", "--from", "2026-11-24T00:00:00Z", "--to", to},
	} {
		wantResult(t, buildPlan, 2, want, append([]string{"archive"}, args...)...)
	}
	wantResult(t, buildPlan, 1, "already exists", "archive", "restore", t.TempDir())
}

// buildChangedPlan decides otherwise than the program that has written the archive.
func buildChangedPlan() (*topology.Plan, error) {
	plan, err := buildPlan()
	if err == nil {
		plan.Input("added").Key = func(state.Visitable) string { return "other" }
	}
	return plan, err
}

// archivingDev is a running counter with an archive.
type archivingDev struct {
	t            *testing.T
	addr, config string
}

func startArchivingDev(t *testing.T, clock string, snapshotEvery time.Duration) *archivingDev {
	data := t.TempDir()
	p := &Program{Name: "tally", Version: "dev", Plan: buildPlan, ConfigureNode: func(cfg *assembly.Config) {
		cfg.Archive.SnapshotEvery = snapshotEvery
		cfg.Types = []wire.Type{{Name: "added", New: cfg.Plan.Input("added").Port.New, Verbatim: true}}
	}}
	dev := clitest.Start(t, p, "dev", "--quiet", "--http", "127.0.0.1:0", "--kafka-port", "0", "--clock", clock, "--data", data, "--archive")
	text := fmt.Sprintf("node: {id: n1, data: %q}\ncluster: {name: dev, groups: 1, clock: %s}\nkafka: {brokers: [%q]}\n"+
		"privacy: {pseudonym_key_file: %s/pseudonym.key}\narchive: {url: %[4]s/archive}\n", t.TempDir(), clock, dev.AwaitOutput(`Kafka +([0-9.:]+)`), data)
	return &archivingDev{t, dev.AwaitOutput(`API +http://(\S+)/`), clitest.WriteFile(t, t.TempDir(), "n1.yaml", text)}
}

// awaitDivergence adds numbers until verify notices that the changed program counts them otherwise.
func (d *archivingDev) awaitDivergence(want string) {
	process.WaitUntil(d.t, process.Timeout, "a finding", func() bool {
		event := clitest.WriteFile(d.t, d.t.TempDir(), "event.json", fmt.Sprintf(`{"id":%q,"type":"added","name":"a","n":1}`, rand.Text()))
		wantResult(d.t, buildPlan, 0, "applied", "event", "send", "-f", event, "--addr", d.addr)
		code, out, _ := clitest.Run(d.t, &Program{Name: "tally", Plan: buildChangedPlan}, "archive", "verify", "--config", d.config)
		return d.t.Failed() || code == 3 && strings.Contains(out, want)
	})
	wantResult(d.t, buildPlan, 0, "nothing is off", "archive", "verify", "--config", d.config)
}

func TestArchiveIsComparedWithDigests(t *testing.T) {
	tier.Require(t, tier.Full) // waits for a digest
	d := startArchivingDev(t, "wall", time.Hour)
	d.awaitDivergence("the replay differs")
	parent := t.TempDir()
	restore := []string{"archive", "restore", filepath.Join(parent, "restored"), "--config", d.config}
	wantResult(t, buildChangedPlan, 1, "the replay differs", restore...)
	if left, err := os.ReadDir(parent); err != nil || len(left) > 0 {
		t.Errorf("the refused restore has left %v, %v", left, err)
	}
	wantResult(t, buildPlan, 0, "tally snapshot restore", restore...)

	var list struct{ Ranges []struct{ From string } }
	_, out, errs := run(t, "archive", "list", "--config", d.config, "-o", "json")
	if err := json.Unmarshal([]byte(out), &list); err != nil {
		t.Fatal(err, errs)
	}
	wantResult(t, buildPlan, 1, "nothing was compared", "archive", "verify", "--config", d.config, "--to", list.Ranges[0].From)
}

// Under the replay clock, a short log has no digests.
func TestArchiveIsComparedWithSnapshots(t *testing.T) {
	tier.Require(t, tier.CI) // waits for a second snapshot
	d := startArchivingDev(t, "replay", time.Second)
	d.awaitDivergence("in this snapshot")
	dir := filepath.Join(t.TempDir(), "restored")
	wantResult(t, buildPlan, 0, "it begins incarnation 2", "archive", "restore", dir, "--config", d.config)
	wantResult(t, buildPlan, 0, "incarnation 2", "snapshot", "restore", dir, "--config", d.config, "--require-authenticated")
}
