package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
)

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	os.Exit(process.Main(m))
}

func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return clitest.Run(t, newProgram(), args...)
}

// mustRun runs a command that has to work.
func mustRun(t *testing.T, args ...string) {
	t.Helper()
	if code, out, errs := run(t, args...); code != ui.ExitOK {
		t.Fatalf("%v = %d: %s%s", args, code, out, errs)
	}
}

// Every command has a help text with an example whose flags and arguments it
// accepts.
func TestExamplesWork(t *testing.T) {
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		t.Run(strings.ReplaceAll(cmd.CommandPath(), " ", "_"), func(t *testing.T) {
			if cmd.Short == "" || cmd.Example == "" {
				t.Errorf("short = %q, example = %q; want both", cmd.Short, cmd.Example)
			}
			for line := range strings.Lines(cmd.Example) {
				checkExample(t, line)
			}
		})
		for _, child := range cmd.Commands() {
			visit(child)
		}
	}
	visit(newProgram().NewRoot())
}

// checkExample parses the part of a shell line that calls us.
func checkExample(t *testing.T, line string) {
	t.Helper()
	_, call, ours := strings.Cut(line, "anabranch ")
	if !ours {
		return
	}
	var args []string
	for _, word := range strings.Fields(call) {
		if word == "#" || word == "&" || word == ">" || word == "|" {
			break
		}
		args = append(args, word)
	}
	cmd, rest, err := newProgram().NewRoot().Find(args)
	if err != nil {
		t.Fatalf("%q: %v", line, err)
	}
	if err := cmd.ParseFlags(rest); err != nil {
		t.Errorf("%q: %v", line, err)
	}
	if err := cmd.ValidateArgs(cmd.Flags().Args()); err != nil {
		t.Errorf("%q: %v", line, err)
	}
}

func TestExitCodes(t *testing.T) {
	dir := t.TempDir()
	good := clitest.WriteFile(t, dir, "good.yaml", "name: allocation\nallocation: {order_timeout_us: 30000000, reservation_ttl_us: 86400000000, returns_to: on_hand}\n")
	bad := clitest.WriteFile(t, dir, "bad.yaml", "name: allocation\nallocation: {order_timeout_us: 0, reservation_ttl_us: 86400000000, returns_to: bin}\n")
	broken := clitest.WriteFile(t, dir, "broken.json", "{\n\"order\":\n}")
	nobody := clitest.ClosedAddr(t)
	tests := []struct {
		args   []string
		code   int
		stdout string
		stderr string
	}{
		{[]string{"version"}, ui.ExitOK, "feature level", ""},
		{[]string{"get"}, ui.ExitOK, "stock", ""},
		{[]string{"topology", "check"}, ui.ExitOK, "good", ""},
		{[]string{"topology", "show", "--format", "mermaid"}, ui.ExitOK, "flowchart LR", ""},
		{[]string{"topology", "show", "--format", "dot"}, ui.ExitUsage, "", `"dot"; it must be`},
		{[]string{"policy", "check", "-f", good}, ui.ExitOK, "good", ""},
		{[]string{"policy", "check", "-f", bad}, ui.ExitFindings, "order_timeout_us", "2 faults"},
		{[]string{"policy", "check"}, ui.ExitUsage, "", "-f is missing"},
		{[]string{"policy", "check", "-f", filepath.Join(dir, "none")}, ui.ExitFailed, "", "no such file"},
		{[]string{"policy", "publish", "-f", bad, "--addr", nobody}, ui.ExitFailed, "", "returns_to"},
		{[]string{"get", "stock", "x", "--addr", nobody}, ui.ExitFailed, "", "no node listens there"},
		{[]string{"order", "place", "-f", broken}, ui.ExitFailed, "", "broken.json:3: not JSON"},
		{[]string{"get", "stok"}, ui.ExitUsage, "", "did you mean stock"},
		{[]string{"get", "stock"}, ui.ExitUsage, "", "anabranch get stock --help"},
		{[]string{"get", "stock"}, ui.ExitUsage, "", "SKU is missing"},
		{[]string{"get", "stock", "a", "b"}, ui.ExitUsage, "", `unexpected argument "b"`},
		{[]string{"replay"}, ui.ExitUsage, "", "DATASET and PATH are missing"},
		{[]string{"cluster", "certificates", "shop"}, ui.ExitUsage, "", " NODE is missing"},
		{[]string{"event", "send"}, ui.ExitUsage, "", "-f is missing"},
		{[]string{"event", "send", "-f", broken, "--addr", nobody}, ui.ExitFailed, "", "broken.json:3: not JSON"},
		{[]string{"tail", "--addr", nobody}, ui.ExitFailed, "", "no node listens there"},
		{[]string{"replay", "events", broken, "--addr", nobody, "--stall-timeout", "300ms"}, ui.ExitFailed, "", nobody + ": no "},
		{[]string{"dev", "--kafka-port", "70000"}, ui.ExitUsage, "", "not a port"},
		{[]string{"dev", "--kafka-port", "0", "--kafka", nobody}, ui.ExitUsage, "", "which --kafka replaces"},
		{[]string{"dev", "--kafka-compression", "zip"}, ui.ExitUsage, "", "none, gzip, snappy, lz4, zstd"},
		{[]string{"version", "-o", "xml"}, ui.ExitUsage, "", "not one of table, json, yaml"},
		{[]string{"version", "--bogus"}, ui.ExitUsage, "", "unknown flag"},
		{[]string{"dev", "--clock", "sun"}, ui.ExitUsage, "", "neither wall nor replay"},
		{[]string{"dev", "--delivery", "twice"}, ui.ExitUsage, "", "neither exactly_once nor at_least_once"},
		{[]string{"dev", "--on-gap", "weep"}, ui.ExitUsage, "", "neither stop nor skip"},
		{[]string{"dev", "--http", "here"}, ui.ExitUsage, "", "HOST:PORT"},
		{[]string{"dev", "--nodes", "2"}, ui.ExitUsage, "", "must be 1, 3 or 5"},
		{[]string{"dev", "--groups", "0"}, ui.ExitUsage, "", "must be from 1 to 64"},
		{[]string{"replay", "netflix", "x"}, ui.ExitUsage, "", "data set"},
		{[]string{"replay", "events", "x", "--rate", "fast"}, ui.ExitUsage, "", "--rate"},
		{[]string{"bench", "decide", "--nodes", "2"}, ui.ExitUsage, "", "nodes is 2"},
		{[]string{"cluster", "skip"}, ui.ExitUsage, "", "--entry is missing"},
	}
	for _, tt := range tests {
		code, stdout, stderr := run(t, tt.args...)
		if code != tt.code || !strings.Contains(stdout, tt.stdout) || !strings.Contains(stderr, tt.stderr) {
			t.Errorf("anabranch %s = %d\nstdout: %s\nstderr: %s\nwant %d with %q, %q", strings.Join(tt.args, " "), code, stdout, stderr, tt.code, tt.stdout, tt.stderr)
		}
	}
}

// A flag can be set in the environment; the command line wins.
func TestEnvironment(t *testing.T) {
	t.Setenv("ANABRANCH_OUTPUT", "json")
	if _, stdout, _ := run(t, "version"); !json.Valid([]byte(stdout)) {
		t.Errorf("version with ANABRANCH_OUTPUT=json = %s", stdout)
	}
	if _, stdout, _ := run(t, "version", "-o", "table"); json.Valid([]byte(stdout)) {
		t.Errorf("version -o table with ANABRANCH_OUTPUT=json = %s; want the flag to win", stdout)
	}
	t.Setenv("ANABRANCH_OUTPUT", "xml")
	t.Setenv("ANABRANCH_CONSISTENCY", "stale")
	if code, _, stderr := run(t, "get", "stock", "x"); code != ui.ExitUsage || !strings.Contains(stderr, "ANABRANCH_OUTPUT=xml") {
		t.Errorf("bad environment = %d: %s", code, stderr)
	}
	t.Setenv("ANABRANCH_OUTPUT", "table")
	var asked string
	server := clitest.ServeAnswer(t, 200, `{"places":[]}`, func(r *http.Request) { asked = r.URL.String() })
	t.Setenv("ANABRANCH_ADDR", server)
	if code, _, stderr := run(t, "get", "stock", "a/b"); code != ui.ExitOK || asked != "/v1/stock/a%2Fb?consistency=stale" {
		t.Errorf("get stock = %d: %s; asked %s", code, stderr, asked)
	}
}

const stockJSON = `{"sku":"glasses-7","places":[{"location":"sanlitun","pool":"store","on_hand":3,"reserved":1,"withheld":0,"in_transit":0,` +
	`"safety_stock":1,"atp":1,"confidence":"1.00","distance_m":1234}],"inbound":[]}`

func TestFormats(t *testing.T) {
	server := clitest.ServeAnswer(t, 200, stockJSON, nil)
	_, asTable, _ := run(t, "get", "stock", "glasses-7", "--addr", server)
	if want := "LOCATION  POOL   ON HAND  RESERVED  WITHHELD  IN TRANSIT  SAFETY  ATP  CONFIDENCE  DISTANCE\n" +
		"sanlitun  store        3         1         0           0       1    1        1.00    1.2 km\n"; asTable != want {
		t.Errorf("table =\n%swant\n%s", asTable, want)
	}
	_, asJSON, _ := run(t, "get", "stock", "glasses-7", "--addr", server, "-o", "json")
	var compact bytes.Buffer
	if err := json.Compact(&compact, []byte(asJSON)); err != nil || compact.String() != stockJSON {
		t.Errorf("json = %s; want every field as it came", asJSON)
	}
	_, asYAML, _ := run(t, "get", "stock", "glasses-7", "--addr", server, "-o", "yaml")
	for _, want := range []string{"sku: glasses-7\n", "on_hand: 3\n", `confidence: "1.00"`} {
		if !strings.Contains(asYAML, want) {
			t.Errorf("yaml lacks %q:\n%s", want, asYAML)
		}
	}
}
