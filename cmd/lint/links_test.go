package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// The checks of links would pass in silence if what they count were renamed.
func TestCountedPackagesExist(t *testing.T) {
	for _, pkg := range []string{tutorial, sampleFeature} {
		if _, err := os.Stat("../../" + pkg); err != nil {
			t.Error(err)
		}
	}
}

func TestCheckTutorial(t *testing.T) {
	files := map[string]string{
		tutorial + "/main.go":    "package main\n\nimport _ \"anabranch.dev/docs/example\"\n\nfunc main() {}\n",
		"operators/operators.go": "package operators\n",
	}
	link := func(pkgs ...string) {
		source := "package example\n\nimport _ \"anabranch.dev/operators\"\n"
		for _, pkg := range pkgs {
			files[pkg+"/p.go"] = "package p\n"
			source += fmt.Sprintf("import _ %q\n", module+pkg)
		}
		files["docs/example/example.go"] = source
	}
	five := []string{"operators/event", "operators/rfid/epc", "topology/retail", "connectors/epcis", "connectors/report"}
	link(five...)
	expectFaults(t, files)
	link(append(five, "operators/shelf")...)
	expectFaults(t, files, tutorial+" links 6 retail packages")
}

func TestCheckRebuiltTests(t *testing.T) {
	files := map[string]string{
		sampleFeature + "/coupon.go": "package coupon\n",
		"topology/retail/retail.go":  "package retail\n\nimport _ \"anabranch.dev/operators/coupon\"\n",
		"bench/apart/p_test.go":      "package p\n",
	}
	const test = "package p\n\nimport _ \"anabranch.dev/topology/retail\"\n"
	for i := range 25 {
		files[fmt.Sprintf("bench/p%d/p_test.go", i)] = test
	}
	expectFaults(t, files)
	files["bench/more/p_test.go"] = test
	expectFaults(t, files, "26 test binaries link operators/coupon")
}

// expectFaults checks a module of these files. Its faults must begin with the wanted texts, in their order.
func expectFaults(t *testing.T, files map[string]string, want ...string) (dir string) {
	t.Helper()
	tree := fstest.MapFS{"go.mod": {Data: []byte("module anabranch.dev\n\ngo 1.26\n")}}
	for name, source := range files {
		tree[name] = &fstest.MapFile{Data: []byte(source)}
	}
	dir = t.TempDir()
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	faults, err := Check(dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(faults) != len(want) {
		t.Fatalf("Check() = %q; want %q", faults, want)
	}
	for i, fault := range faults {
		if !strings.HasPrefix(fault, want[i]) {
			t.Errorf("fault %d = %q; want %q", i, fault, want[i])
		}
	}
	return dir
}
