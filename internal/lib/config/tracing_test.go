package config_test

import (
	"strings"
	"testing"
)

func TestTracingFaults(t *testing.T) {
	const base = "node: {id: n1, data: /data}\ncluster: {name: retail}\nkafka: {brokers: [kafka:9092]}\ntracing: "
	for section, want := range map[string]string{
		`{endpoint: "http://collector:4318"}`:                "",
		`{endpoint: "https://c", ca_file: a, token_file: b}`: "",
		`{token_file: token}`:                                "tracing.endpoint is missing",
		`{endpoint: "collector:4317"}`:                       "want https://HOST/PATH",
		`{endpoint: "http://collector", ca_file: ca.pem}`:    "tracing.ca_file is not used",
	} {
		got := ""
		if _, err := parse(base+section, nil); err != nil {
			got = err.Error()
		}
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("tracing: %s has the fault %q; want %q", section, got, want)
		}
	}
}
