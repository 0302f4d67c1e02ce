package app_test

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"regexp"
	"testing"

	"anabranch.dev/docs/example"
	"anabranch.dev/engine/app"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/topology/retail"
)

var depots = app.Program{Name: "depots", Plan: example.Plan}

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

// A program whose plan holds the shipped operators has their routes. Its node starts only with their formats.
func TestRetailRoutesAreLinked(t *testing.T) {
	_, addr := clitest.StartDev(t, app.Program{Name: "shop", Plan: retail.Plan})
	response, err := http.Get("http://" + addr + "/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var document struct{ Paths map[string]any }
	if err := json.NewDecoder(response.Body).Decode(&document); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/v1/orders/{order}", "/v1/customers/{type}/{value}"} {
		if document.Paths[path] == nil {
			t.Errorf("the API has no route %s", path)
		}
	}
}

func TestProgramLinksNoTools(t *testing.T) {
	deps, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	tools := regexp.MustCompile(`anabranch.dev/(bench|internal/(app/fit|testing/sim|app/cli/(retailcmd|toolcmd|sample))).*`)
	if linked := tools.FindAll(deps, -1); linked != nil {
		t.Errorf("package app links %s", linked)
	}
}
