package main

import (
	"strings"
)

// module is the import path that rules leave out.
const module = "anabranch.dev/"

// homes says which packages may import a third-party library. A package path
// that ends in "/..." means its children too.
var homes = map[string][]string{
	"github.com/hashicorp/raft":               {"engine/raftlog", "engine/group"},
	"github.com/hashicorp/raft-wal":           {"engine/raftlog"},
	"go.etcd.io/bbolt":                        {"engine/raftlog"},
	"github.com/cockroachdb/pebble/v2":        {"state/pebblestate"},
	"github.com/twmb/franz-go":                {"connectors/kafka/...", "connectors/registry", "internal/testing/apachekafka", "internal/testing/testbroker", "bench/peers"},
	"github.com/minio/minio-go/v7":            {"connectors/objectstore/s3", "internal/testing/minioserver"},
	"filippo.io/age":                          {"engine/archive"},
	"github.com/twmb/avro":                    {"connectors/registry"},
	"github.com/bufbuild/protocompile":        {"connectors/registry"},
	"github.com/valyala/fastjson":             {"bench/peers"},
	"github.com/vmihailenco/msgpack/v5":       {"state/codec", "connectors/wire/document", "connectors/wire/internal/wiretest"},
	"github.com/prometheus/client_golang":     {"internal/lib/metrics"},
	"go.opentelemetry.io/proto/slim/otlp":     {"internal/lib/spans", "internal/testing/otlp"},
	"cel.dev/cel-go":                          {"operators/policy"},
	"github.com/prometheus/prometheus":        {"docs"},
	"github.com/danielgtaylor/huma/v2":        {"connectors/contract", "connectors/httpapi/..."},
	"github.com/coreos/go-oidc/v3":            {"connectors/httpapi/signin"},
	"github.com/go-jose/go-jose/v4":           {"connectors/httpapi/signin"},
	"golang.org/x/oauth2":                     {"connectors/httpapi/signin"},
	"github.com/spf13/cobra":                  {"internal/app/cli/..."},
	"github.com/jedib0t/go-pretty/v6":         {"internal/app/cli/ui", "internal/app/cli/retailcmd"},
	"github.com/schollz/progressbar/v3":       {"internal/app/cli/ui"},
	"github.com/nyaruka/phonenumbers":         {"connectors/wire"},
	"github.com/x-way/crawlerdetect":          {"connectors/wire/internal/crawler/..."},
	"github.com/HdrHistogram/hdrhistogram-go": {"bench/..."},
	"github.com/anishathalye/porcupine":       {"internal/testing/linearizability"},
}

// deterministic packages never see a clock, goroutine, random source, socket,
// file, logger or unordered map range.
var deterministic = []string{"state", "state/packing", "operators/...", "topology", "topology/stream",
	"engine/core/...", "engine/layout", "engine/fitness", "internal/lib/timezone"}

// exempt from the determinism rules: a test harness.
var exempt = []string{"operators/operatortest"}

// forbidden imports of deterministic packages.
var forbidden = []string{"math/rand", "math/rand/v2", "crypto/rand", "os", "net", "net/http", "log", "log/slog", "sync", "runtime",
	"path/filepath", "unsafe"}

// matches says whether a package path fits one of the patterns.
func matches(pkg string, patterns []string) bool {
	for _, p := range patterns {
		if p == "..." || p == pkg {
			return true
		}
		if root, ok := strings.CutSuffix(p, "/..."); ok && (pkg == root || strings.HasPrefix(pkg, root+"/")) {
			return true
		}
	}
	return false
}
