package mapping_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestCopyKeepsEveryDocumentedEvent(t *testing.T) {
	d, count := compile(`{copy: $}`), 0
	for _, page := range must(filepath.Glob("../../docs/reference/topics/*.md")) {
		for _, example := range regexp.MustCompile("(?s)```json input\n(.*?)```").FindAllStringSubmatch(string(must(os.ReadFile(page))), -1) {
			if strings.Contains(example[1], `"source"`) && !strings.Contains(example[1], "policy.published") {
				expect(t, d, makeRecord(example[1]), describe(decode(retailEvents(), makeRecord(example[1]))))
				count++
			}
		}
	}
	if count < 50 {
		t.Errorf("found %d examples; want at least 50", count)
	}
}
