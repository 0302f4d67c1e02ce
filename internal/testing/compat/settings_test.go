package compat

import (
	"regexp"
	"testing"

	"anabranch.dev/internal/lib/config"
	"anabranch.dev/topology/retail"
)

func TestCompatConfiguration(t *testing.T) {
	var lines list
	for _, key := range config.Keys() {
		lines.addf("key %s", key)
	}
	for alias, name := range retail.DefaultTopics() {
		lines.addf("key topics.%s = %s", alias, name)
	}
	// The file is what the first manual starts a node with: it fails to load if more is required.
	_, err := config.Load("testdata/minimal.yaml", config.Options{Topics: retail.DefaultTopics(),
		Environment: func(name string) (string, bool) {
			lines.addf("variable %s", name)
			return "", false
		}})
	if err != nil {
		t.Error(err)
	}
	Check(t, "testdata/configuration.txt", lines)
}

// The commands of anabranch itself are listed by a test in its package main.
func TestCompatTools(t *testing.T) {
	flagAndType := regexp.MustCompile(`(?m)^  (-[^\t\n]+)`)
	var lines list
	for _, tool := range []string{"bench/kafkabroker", "bench/soak", "internal/visitgen"} {
		for _, match := range flagAndType.FindAllStringSubmatch(runGo(t, root, "run", "./"+tool, "-h"), -1) {
			lines.addf("%s %s", tool, match[1])
		}
	}
	Check(t, "testdata/tools.txt", lines)
}
