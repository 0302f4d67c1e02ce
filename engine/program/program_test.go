package program_test

import (
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/docs/example"
	"anabranch.dev/engine/program"
	"anabranch.dev/engine/program/programtest"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
)

var depots = program.Config{Name: "depots", Plan: example.Plan}

func sendScans(t *testing.T, broker string, values ...string) {
	p, err := kafka.NewProducer(kafka.Config{Brokers: []string{broker}})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	for _, v := range values {
		if err := errors.Join(p.Produce(t.Context(), connectors.OutRecord{Topic: "depots.scans", Value: []byte(v)}, 0), p.Flush(t.Context())); err != nil {
			t.Fatal(err)
		}
	}
}

// The example topology is run, inspected, backed up, restored and verified with the
// commands of its own program.
func TestProgram(t *testing.T) {
	wantOutput := func(want string, args ...string) {
		t.Helper()
		if code, out, errs := clitest.Run(t, depots, args...); code != 0 || !strings.Contains(out, want) {
			t.Fatalf("%v = %d: %s%s\nwant %q", args, code, out, errs, want)
		}
	}
	wantOutput("depots.alerts", "topology", "show")
	if code, _, errs := clitest.Run(t, depots, "get", "stock", "teapot"); code != 2 {
		t.Errorf("get stock = %d: %s; want no retail commands", code, errs)
	}

	dir := t.TempDir()
	broker := clitest.Start(t, depots, "kafka", "--port", strconv.Itoa(process.FreePort(t))).AwaitOutput(`Kafka on ([0-9.:]+)`)
	dev := clitest.Start(t, depots, "dev", "--data", dir+"/dev", "--kafka", broker, "--http", "127.0.0.1:0")
	addr := dev.AwaitOutput(`API +http://(\S+)/`)
	sendScans(t, broker, "not JSON",
		fmt.Sprintf(`{"id":"1","source":"gate","type":"parcel.arrived","time":%q,"parcel":"P1","depot":"north"}`, programtest.Ago(3*time.Hour)))
	dev.AwaitOutput(`parcel.stuck.*"parcel":"P1"`)
	wantOutput("depots.scans", "cluster", "status", "--addr", addr)
	wantOutput("scans/0@0", "dead-letters", "list", "--addr", addr)
	wantOutput("saved in", "snapshot", "save", dir+"/backup", "--addr", addr)
	dev.Stop()
	wantOutput("valid", "snapshot", "list", dir+"/backup", "--key-file", dir+"/dev/pseudonym.key")

	file := clitest.WriteFile(t, dir, "n1.yaml", fmt.Sprintf(`
node: {id: n1, data: %[1]s/n1, peer: "127.0.0.1:%[2]d", http: "127.0.0.1:0"}
cluster: {name: dev}
kafka: {brokers: [%[3]q]}
privacy: {pseudonym_key_file: %[1]s/dev/pseudonym.key}
`, dir, process.FreePort(t), broker))
	wantOutput("start it with 'depots serve'", "snapshot", "restore", dir+"/backup", "--config", file)
	serve := clitest.Start(t, depots, "serve", "--config", file)
	serve.AwaitOutput(`"msg":"ready"`)
	wantOutput("scans/0@0", "dead-letters", "list", "--addr", serve.AwaitOutput(`"http":"([^"]+)"`))
	serve.Stop()
	wantOutput("nothing is off", "verify", dir+"/n1")
	wantOutput("Nothing was changed", "cluster", "recover", "--config", file, "--survivors", "n1")
}

func TestProgramLinksNoRetailPlanAndNoTools(t *testing.T) {
	deps, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".", "./programtest").Output()
	if err != nil {
		t.Fatal(err)
	}
	unwanted := regexp.MustCompile(`anabranch.dev/(bench|engine/app|topology/retail|internal/(app/fit|testing/sim|app/cli/(retailcmd|toolcmd|sample))).*`)
	if linked := unwanted.FindAll(deps, -1); linked != nil {
		t.Errorf("package program links %s", linked)
	}
}
