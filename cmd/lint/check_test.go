package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"anabranch.dev/internal/testing/tier"
)

func TestHouseRules(t *testing.T) {
	tier.Require(t, tier.CI) // as the other linters; .ci/quick runs the command
	faults, err := Check("../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faults {
		t.Error(f)
	}
}

// TestCheckFinds makes sure that the rules can fail.
func TestCheckFinds(t *testing.T) {
	dir := t.TempDir()
	write := func(file, src string) {
		t.Helper()
		path := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(src), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module anabranch.dev\n\ngo 1.26\n\nreplace example.org/a => ./a\n")
	write("engine/core/core.go", `package core

import (
	"os"
	"time"

	"anabranch.dev/connectors"
)

type Core struct{}

type timers struct{ *Core }

func F(m map[string]int) (n int64) {
	go os.Exit(1)
	for range m {
		n++
	}
	return n + time.Now().Unix() + connectors.X
}
`)
	methods := "package core\n"
	for i := range maxPartMethods + 1 {
		methods += fmt.Sprintf("func (timers) m%d() {}\n", i)
	}
	write("engine/core/timers.go", methods)
	write("internal/app/cli/newcmd/new.go", "package newcmd\n\nimport (\n\t\"fmt\"\n\t\"os\"\n)\n\nfunc F() { fmt.Println(os.Stderr) }\n")
	write("connectors/connectors.go", "package connectors\n\nconst X = 1\n")
	write("connectors/x_test.go", "package connectors\n\n// time."+"Sleep(1)\n// ../shared"+"/data\n")
	faults, err := Check(dir)
	if err != nil {
		t.Fatal(err)
	}
	all := strings.Join(faults, "\n")
	for _, want := range []string{"imports connectors, which its layer", "imports os", "starts a goroutine", "ranges over a map", "reads time.Now", "sleeps", "looks for data sets", "a line of replace", "holds the whole Core", "timers has 51 methods",
		"uses fmt.Println", "uses os.Stderr"} {
		if !strings.Contains(all, want) {
			t.Errorf("Check did not find %q in:\n%s", want, all)
		}
	}
}

func TestCheckGates(t *testing.T) {
	const source = `package stock

import "anabranch.dev/internal/lib/feature"

type row struct {
	A int64 'v:"a" since:"4"'
	B int64 'v:"b" until:"6"'
	C int64 'v:"since" since:"feature.Decimals"'
}

type context interface{ Level() uint8 }

func gates(c context, order struct{ level uint8 }, alert struct{ Level int64 }, level uint64) []bool {
	return []bool{
		c.Level() >= 4,
		order.level < 2,
		5 <= level,
		int(c.Level()) == 3,
		c.Level() >= feature.Decimals,
		level == 0,
		level+1 > uint64(c.Level()),
		alert.Level > 2,
	}
}
`
	order := &fstest.MapFile{Data: []byte(strings.ReplaceAll(source, "'", "`"))}
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":                          {Data: []byte("module anabranch.dev\n\ngo 1.26\n")},
		"internal/lib/feature/feature.go": {Data: []byte("package feature\n\nconst Decimals = 4\n")},
		"operators/stock/stock.go":        order,
		"docs/example/order.go":           order,
	}); err != nil {
		t.Fatal(err)
	}
	faults, err := Check(dir)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range faults {
		place, _, _ := strings.Cut(f, " ")
		got = append(got, strings.TrimPrefix(place, "operators/stock/stock.go:"))
	}
	if want := []string{"15", "16", "17", "18", "6", "7"}; !slices.Equal(got, want) {
		t.Errorf("Check found faults in lines %q; want %q:\n%s", got, want, strings.Join(faults, "\n"))
	}
}
