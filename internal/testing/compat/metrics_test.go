package compat

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/authority"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
)

var (
	// A row's name, type and labels.
	documentedMetric = regexp.MustCompile("(?m)^\\| `(anabranch_\\w+)` \\| (\\w+) \\|([^|]*)\\|")
	documentedLabel  = regexp.MustCompile(`\w+`)
	// A family's name and type, and the labels of its first sample.
	metricFamily = regexp.MustCompile(`(?m)^# TYPE (anabranch_\w+) (\w+)\n(.*)`)
	metricLabel  = regexp.MustCompile(`[{,](\w+)="`)
)

// Labels are known only at a scrape, so this scrapes a cluster until it has shown every
// metric in the manual, which docs/generate keeps complete. The manual's types and labels must be those of the scrape.
func TestCompatMetrics(t *testing.T) {
	manual, err := os.ReadFile(filepath.Join(root, "docs/reference/metrics.md"))
	must(t, err)
	var pending []string
	var documented list
	for _, match := range documentedMetric.FindAllStringSubmatch(string(manual), -1) {
		pending = append(pending, match[1])
		documented.addf("%s = %s", match[1], match[2])
		for _, label := range documentedLabel.FindAllString(match[3], -1) {
			documented.addf("%s label %s", match[1], label)
		}
		if match[2] == "histogram" {
			documented.addf("%s label le", match[1])
		}
	}
	plan, err := retail.Plan()
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cluster := startCluster(t, plan)
	must(t, cluster.Ready(ctx))
	triggerMetrics(ctx, t, cluster, plan)

	var lines list
	for poll := time.Tick(100 * time.Millisecond); len(pending) > 0 && ctx.Err() == nil; <-poll {
		for _, node := range cluster.Nodes {
			w := httptest.NewRecorder()
			node.Metrics.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
			for _, family := range metricFamily.FindAllStringSubmatch(w.Body.String(), -1) {
				pending = slices.DeleteFunc(pending, func(name string) bool { return name == family[1] })
				lines.addf("%s = %s", family[1], family[2])
				for _, label := range metricLabel.FindAllStringSubmatch(family[3], -1) {
					lines.addf("%s label %s", family[1], label[1])
				}
			}
		}
	}
	if len(pending) > 0 {
		t.Errorf("no node shows %v; a new metric may need a line in triggerMetrics", pending)
	}
	checkDocumentedMetrics(t, documented, lines)
	Check(t, "testdata/metrics.txt", lines)
}

func checkDocumentedMetrics(t *testing.T, documented, scraped list) {
	for _, line := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(documented, scraped)))) {
		inManual, inScrape := slices.Contains(documented, line), slices.Contains(scraped, line)
		if inManual != inScrape {
			t.Errorf("%q: in the manual %t, in a scrape %t", line, inManual, inScrape)
		}
	}
}

// startCluster runs three nodes and a broker until the test ends. The broker has a record,
// since an empty partition shows no lag.
func startCluster(t *testing.T, plan *topology.Plan) *assembly.Cluster {
	broker, err := embedded.Start(embedded.Config{Topics: assembly.BrokerTopics(plan)})
	must(t, err)
	t.Cleanup(func() { must(t, broker.Close()) })
	producer, err := kafka.NewProducer(kafka.Config{Brokers: []string{broker.Addr()}})
	must(t, err)
	defer producer.Close()
	must(t, producer.Produce(t.Context(), connectors.OutRecord{Topic: retail.DefaultTopics()[retail.TopicSales], Value: []byte("{}")}, 0))
	must(t, producer.Flush(t.Context()))
	dir := t.TempDir()
	key, err := wire.CreateKey(filepath.Join(dir, "key"))
	must(t, err)
	_, err = authority.Open(dir, "test")
	must(t, err)
	cluster, err := assembly.OpenCluster(3, retail.Plan, func(i int, cfg *assembly.Config) {
		cfg.Formats = retailwire.Formats()
		cfg.Dir, cfg.Key, cfg.Kafka.Brokers, cfg.Shards = filepath.Join(dir, fmt.Sprint(i)), key, []string{broker.Addr()}, 16
		cfg.TLSFiles = []node.TLSFiles{{Section: "kafka.tls", CA: filepath.Join(dir, authority.CertFile)}}
		cfg.Archive = &assembly.ArchiveConfig{Store: location.Config{URL: filepath.Join(dir, "archive")}}
		cfg.Log = slog.New(slog.DiscardHandler)
	})
	must(t, err)
	done := make(chan error, 1)
	go func() { done <- cluster.Run(t.Context()) }()
	t.Cleanup(func() { must(t, <-done) })
	return cluster
}

// triggerMetrics gives a sample to the metrics that an idle cluster does not show.
func triggerMetrics(ctx context.Context, t *testing.T, cluster *assembly.Cluster, plan *topology.Plan) {
	for _, node := range cluster.Nodes {
		group := node.Metrics.Group(0)
		group.CountRecord("x", "x")
		group.CountDeadLetter("x")
		group.CountFault("x")
		group.CountForgotten("x", 1)
		group.CountIgnored("x")
		group.CountLaneMessage("x")
		node.Metrics.CountUnknownField("x", "x")
		node.Metrics.CountUnknownParameter("x", "x")
		group.CountDelivery("x", "x")
		node.Metrics.InstrumentRequests(http.NotFoundHandler()).ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/v1/x", nil))

		refused, err := net.Dial("tcp", node.PeerAddr())
		must(t, err)
		_, err = refused.Write([]byte("GET / HTTP/1.1\r\n\r\n"))
		must(t, err)
		must(t, refused.Close())

		question := plan.Query(ordering.StageTotals, "totals").NewQuestion()
		if _, _, err := node.Ask(ctx, ordering.StageTotals, "totals", "GBP", question, connectors.Linearizable); err != nil {
			t.Logf("query at %s: %v", node.ID, err) // a forwarded call is counted whatever its outcome
		}
	}
}
