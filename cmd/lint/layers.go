package main

import (
	"slices"
	"strings"
)

// layer is a set of packages that may import each other, the layers that they use, and whatever those use.
type layer struct{ name, uses, packages string }

// layers lists the module from the bottom up. A package belongs to the layer with the longest pattern that matches it,
// so a new child package needs no entry. Generated files may also import state/codec.
var layers = []layer{
	// The platform runs any topology.
	{"values", "", "state state/packing internal/lib/feature internal/lib/planted internal/lib/timezone " +
		"internal/lib/prefetch internal/lib/stabletext internal/lib/tracecontext internal/lib/vocabulary"},
	{"libraries", "values", "internal/lib/... internal/visitgen/..."},
	{"stores", "libraries", "state/..."},
	{"operator-api", "values", "operators topology/..."},
	{"connector-api", "operator-api", "connectors connectors/objectstore"},
	{"core", "operator-api", "engine/core/... engine/layout/... engine/fitness/..."},
	{"leader", "core connector-api", "engine/leader/..."},
	{"replica", "leader stores", "engine/group/... engine/peer/... engine/raftlog/..."},
	{"engine", "replica", "engine/..."},

	// Connectors and programs know retail's event types, but none of its operators.
	{"events", "operator-api", "operators/event/... operators/fixed/... operators/identity/matching/... " +
		"operators/rfid/epc/... operators/tenant/..."},
	{"client", "events libraries", "connectors/client/..."},
	{"connectors", "connector-api core events libraries", "connectors/..."},
	{"programs", "client connectors engine", "engine/program/... internal/app/..."},

	// Retail.
	{"retail-shared", "events", "operators/atlas/... operators/bidprice/... operators/hold/... operators/placeset/... " +
		"operators/policy/... operators/rates/... operators/reference/... operators/rehearsal/..."},
	{"retail-operators", "retail-shared", "operators/..."},
	{"retail-topology", "retail-operators", "topology/retail/..."},
	{"retail-connectors", "connectors retail-topology", "connectors/epcis/... connectors/httpapi/retailapi/... " +
		"connectors/report/... connectors/wire/analytics/... connectors/wire/retailwire/... " +
		"connectors/wire/tagreport/..."},
	{"retail-jobs", "engine retail-connectors", "internal/app/fit/... internal/app/importfile/... " +
		"internal/app/retailbacktest/..."},
	{"retail-programs", "programs retail-jobs", "engine/app/... internal/app/cli/backtestcmd/... " +
		"internal/app/cli/retailcmd/... internal/app/cli/sample/..."},

	// The simulator and the benchmarks are commands too, so test machinery shares a layer with the main packages.
	{"tools", "retail-programs", "bench/... cmd/... docs/... internal/app/cli/toolcmd/... internal/testing/... " +
		"connectors/httpapi/internal/apitest engine/app/apptest engine/index/indextest engine/node/internal/nodetest " +
		"engine/program/programtest internal/app/cli/clitest operators/operatortest"},
}

// findLayer returns the layer of a package, or the zero layer.
func findLayer(pkg string) (found layer) {
	longest := 0
	for _, l := range layers {
		for pattern := range strings.FieldsSeq(l.packages) {
			if pattern == pkg {
				return l
			}
			if len(pattern) > longest && matches(pkg, []string{pattern}) {
				found, longest = l, len(pattern)
			}
		}
	}
	return found
}

func (l layer) mayImport(other layer) bool {
	return l == other || slices.ContainsFunc(layers, func(used layer) bool {
		return slices.Contains(strings.Fields(l.uses), used.name) && used.mayImport(other)
	})
}
