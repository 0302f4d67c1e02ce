package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"slices"
	"strings"
)

const metricsIntro = `# Metrics

This page lists the Prometheus metrics that a node serves at ~/metrics~.
[Monitoring](../operate/monitoring.md) explains how to monitor a cluster.

A name ends in its unit, if it has one. Latencies and sizes are native histograms; unless Prometheus enables
native histograms, you get only ~_sum~ and ~_count~. A scrape omits the gauges of a group that does not respond within
2 seconds. The standard ~go_…~, ~process_…~ and ~promhttp_…~ metrics are exported too.

`

const metricPrefix = "anabranch_"

// metric is declared by a call that has its name and then its help text. A comment above the call adds to that text.
type metric struct {
	name, kind, meaning string
	labels              []string
}

// metricDeclarers has what each function that declares metrics adds to its arguments.
// TestCompatMetrics compares the resulting types and labels with those of a real scrape.
var metricDeclarers = map[string]metric{
	"counter":           {kind: "counter", labels: []string{"group"}},
	"gauge":             {kind: "gauge", labels: []string{"group"}},
	"histogram":         {kind: "histogram", labels: []string{"group"}},
	"register":          {kind: "counter"},
	"registerHistogram": {kind: "histogram"},
	"value":             {labels: []string{"group"}},
	"emit":              {},
}

func renderMetrics(src source) (map[string]string, error) {
	all, err := findMetrics(src.root)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b metric) int { return cmp.Compare(a.name, b.name) })
	page := restoreBackticks(metricsIntro) + formatTableHead("Name", "Type", "Labels", "Meaning")
	for i, m := range all {
		if i > 0 && all[i-1].name == m.name {
			return nil, fmt.Errorf("metric %s is declared twice", m.name)
		}
		page += formatTableRow(formatCodeWords(m.name), m.kind, formatCodeWords(m.labels...), m.meaning)
	}
	return map[string]string{"metrics.md": page}, nil
}

// findMetrics returns the metrics that the product's files declare.
func findMetrics(root string) ([]metric, error) {
	var all []metric
	err := searchProduct(root, []string{`"` + metricPrefix}, func(name string, text []byte) error {
		file, err := parseCommentedFile(name, text)
		if err != nil {
			return err
		}
		metrics, err := readMetrics(file)
		all = append(all, metrics...)
		return err
	})
	return all, err
}

// readMetrics fails for a metric's name that stands outside a declaration, so that none is overlooked.
func readMetrics(file commentedFile) (metrics []metric, err error) {
	declared := map[ast.Expr]bool{}
	for n := range ast.Preorder(file.File) {
		switch n := n.(type) {
		case *ast.CallExpr:
			at := slices.IndexFunc(n.Args, isMetricName)
			_, isDeclarer := metricDeclarers[readCalleeName(n)]
			if !isDeclarer || at < 0 {
				continue
			}
			m, err := readMetric(n, n.Args[at:])
			if err != nil {
				return nil, err
			}
			m.meaning = strings.TrimSpace(m.meaning + " " + file.findCommentAbove(n))
			metrics = append(metrics, m)
			declared[n.Args[at]] = true
		case *ast.BasicLit:
			if isMetricName(n) && !declared[n] {
				return nil, fmt.Errorf("metric %s is not declared by a function of metricDeclarers", readStringLiteral(n))
			}
		}
	}
	return metrics, nil
}

func isMetricName(e ast.Expr) bool { return strings.HasPrefix(readStringLiteral(e), metricPrefix) }

// readMetric takes the arguments of the call from the metric's name on.
func readMetric(call *ast.CallExpr, args []ast.Expr) (metric, error) {
	m := metricDeclarers[readCalleeName(call)]
	m.name = readStringLiteral(args[0])
	if len(args) < 2 || readStringLiteral(args[1]) == "" {
		return m, fmt.Errorf("metric %s has no help text after its name", m.name)
	}
	m.meaning = readStringLiteral(args[1])
	rest := args[2:]
	if m.kind != "" {
		m.labels = slices.Concat(m.labels, readStringLiterals(rest))
		return m, nil
	}
	// The other functions go on like metrics.Emit: the kind, the value, and the labels with their values.
	if len(rest) >= 2 {
		if kind, ok := rest[0].(*ast.SelectorExpr); ok {
			m.kind = strings.ToLower(kind.Sel.Name)
			m.labels = slices.Concat(m.labels, readEmittedLabels(rest[2:], call.Ellipsis.IsValid()))
			return m, nil
		}
	}
	return m, fmt.Errorf("metric %s has neither metrics.Gauge nor metrics.Counter after its help text", m.name)
}

// readEmittedLabels takes a slice that is spread for the group's label, to which others may be appended.
func readEmittedLabels(pairs []ast.Expr, spread bool) (labels []string) {
	if spread {
		labels = []string{"group"}
		appended, ok := pairs[0].(*ast.CallExpr)
		if !ok {
			return labels
		}
		pairs = appended.Args[1:]
	}
	for pair := range slices.Chunk(pairs, 2) {
		labels = append(labels, readStringLiteral(pair[0]))
	}
	return labels
}
