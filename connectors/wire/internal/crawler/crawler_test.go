package crawler

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/x-way/crawlerdetect"
)

const browser = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) " +
	"Chrome/131.0.0.0 Safari/537.36"

// The module has samples of crawlers' and of people's user agents. Ours must differ from its own matcher on none.
func TestAgreesWithTheModule(t *testing.T) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/x-way/crawlerdetect").Output()
	if err != nil {
		t.Fatal(err)
	}
	for file, isCrawler := range map[string]bool{"crawlers.txt": true, "devices.txt": false} {
		text, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "testdata", file))
		if err != nil {
			t.Fatal(err)
		}
		agents := strings.Split(strings.TrimSpace(string(text)), "\n")
		if len(agents) < 1_000 {
			t.Fatalf("%s has %d user agents; want at least 1,000", file, len(agents))
		}
		for _, agent := range agents {
			got, cached := IsListed(agent), IsListed(agent)
			if cached != got || got != isCrawler && got != crawlerdetect.IsCrawler(agent) {
				t.Errorf("IsListed(%q) = %t, then %t; want %t", agent, got, cached, isCrawler)
			}
		}
	}
}

func BenchmarkBrowser(b *testing.B) {
	m := loadMatcher()
	b.Run("cached", func(b *testing.B) {
		for b.Loop() {
			IsListed(browser)
		}
	})
	b.Run("uncached", func(b *testing.B) {
		for b.Loop() {
			m.matchAgent(browser)
		}
	})
	b.Run("module", func(b *testing.B) {
		for b.Loop() {
			crawlerdetect.IsCrawler(browser)
		}
	})
}
