package epcis

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/dataset"
)

func readFile(t testing.TB, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func parseEvents(t testing.TB, text []byte) []Event {
	t.Helper()
	events, fault := Parse(text)
	if fault != nil {
		t.Fatalf("Parse(%s): %v", text, fault)
	}
	return events
}

// listVectors returns the documents in a folder of the reference implementation's tests.
func listVectors(t testing.TB, folder string) []string {
	t.Helper()
	pattern := filepath.Join(dataset.Path(t, "epcis-event-hash/tests"), folder, "*.[jx]*")
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("nothing matches %s (%v)", pattern, err)
	}
	return paths
}

func TestHashesOfReferenceVectors(t *testing.T) {
	paths, count := listVectors(t, "examples"), 0
	for _, path := range paths {
		want := strings.Fields(string(readFile(t, strings.TrimSuffix(path, filepath.Ext(path))+".hashes")))
		events := parseEvents(t, readFile(t, path))
		if count += len(events); len(events) != len(want) {
			t.Fatalf("%s has %d events; want %d", path, len(events), len(want))
		}
		for i, e := range events {
			if _, fault := e.Translate(); fault != nil || e.Hash() != want[i] {
				t.Errorf("%s[%d]: fault %v, hash of %s; want %s", path, i, fault, e.formatPrehash(), want[i])
			}
		}
	}
	t.Logf("%d events in %d documents", count, len(paths))
}

func TestSpellingsHaveOneHash(t *testing.T) {
	for _, path := range listVectors(t, "expected_equal") {
		var texts []string
		for _, e := range parseEvents(t, readFile(t, path)) {
			texts = append(texts, e.formatPrehash())
		}
		if len(texts) < 2 || len(slices.Compact(texts)) != 1 {
			t.Errorf("%s: %q; want several, all equal", path, texts)
		}
	}
}

func TestCanonicaliseValue(t *testing.T) {
	for text, want := range map[string]string{
		"+010.500": "10.5", "-0.0": "0", "1.5E3": "1500", "100": "100", "NaN": "NaN",
		"urn:epc:id:sgtin:4012345.011111.a.b%2F*":                  resolver + "01/04012345111118/21/a.b%2F%2A",
		"http://x.example/p/gtin/4012345111118/10/21/21/7?17=2701": resolver + "01/04012345111118/21/7",
		"https://x.example/2026/01/31":                             "https://x.example/2026/01/31",
		"urn:epc:id:sgtin:4012345.0x1111.1":                        "urn:epc:id:sgtin:4012345.0x1111.1",
	} {
		if got := standard.canonicaliseValue(extensionField, text); got != want {
			t.Errorf("canonicalise(%s) = %s; want %s", text, got, want)
		}
	}
}
