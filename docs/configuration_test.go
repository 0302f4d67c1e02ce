package docs_test

import (
	"testing"

	"anabranch.dev/internal/lib/config"
	"anabranch.dev/topology/retail"
)

// Every configuration in the documents is one that a node starts with.
func TestConfigurationExamples(t *testing.T) {
	for _, b := range readManualBlocks(t, "yaml", "configuration") {
		_, err := config.Parse(b.at, []byte(b.text), config.Options{Topics: retail.DefaultTopics(),
			Environment: func(string) (string, bool) { return "", false }})
		if err != nil {
			t.Errorf("%v\n%s", err, b.text)
		}
	}
}
