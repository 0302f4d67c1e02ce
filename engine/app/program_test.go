package app_test

import (
	"os/exec"
	"regexp"
	"testing"

	"anabranch.dev/docs/example"
	"anabranch.dev/engine/app"
	"anabranch.dev/internal/cli/clitest"
)

var depots = app.Program{Name: "depots", Plan: example.Plan}

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

func TestProgramLinksNoTools(t *testing.T) {
	deps, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	tools := regexp.MustCompile(`anabranch.dev/(bench|internal/(fit|testing/sim|cli/(retailcmd|toolcmd|sample))).*`)
	if linked := tools.FindAll(deps, -1); linked != nil {
		t.Errorf("package app links %s", linked)
	}
}
