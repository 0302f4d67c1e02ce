package main

import "testing"

func TestLayers(t *testing.T) {
	importing := func(pkg string) string { return "package p\n\nimport _ \"" + module + pkg + "\"\n" }
	expectFaults(t, map[string]string{
		"operators/event/p.go":         "package p\n",
		"operators/stock/child/p.go":   importing("operators/event"),
		"operators/stock/sibling/p.go": importing("operators/stock/child"),
		"internal/app/cli/newcmd/p.go": importing("engine/newpart"),

		"connectors/newformat/p.go":    importing("operators/stock/child"),
		"engine/newpart/p.go":          importing("operators/event"),
		"internal/app/importfile/p.go": importing("internal/app/cli/newcmd"),
		"internal/lib/newlib/p.go":     importing("internal/app/cli/newcmd"),
		"internal/stray/p.go":          "package p\n",
		"operators/stock/p.go":         importing("engine/newpart"),
	},
		"connectors/newformat imports operators/stock/child",
		"engine/newpart imports operators/event",
		"internal/app/importfile imports internal/app/cli/newcmd",
		"internal/lib/newlib imports internal/app/cli/newcmd",
		"internal/stray is in no layer",
		"operators/stock imports engine/newpart")
}
