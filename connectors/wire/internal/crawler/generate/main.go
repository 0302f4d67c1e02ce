// Command generate copies the lists and the licence of the module github.com/x-way/crawlerdetect to the current
// directory.
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/x-way/crawlerdetect"
)

func main() {
	for _, list := range []string{"crawlers", "exclusions"} {
		if err := copyList(list); err != nil {
			log.Fatalf("copy the list of %s: %v", list, err)
		}
	}
	if err := copyLicence(); err != nil {
		log.Fatalf("copy the licence: %v", err)
	}
}

// copyList uses reflection, because the module does not export its lists.
func copyList(name string) error {
	list := reflect.ValueOf(crawlerdetect.New()).Elem().FieldByName(name)
	if list.Kind() != reflect.Slice {
		return fmt.Errorf("the module's detector has no list named %s", name)
	}
	var text strings.Builder
	for i := range list.Len() {
		text.WriteString(list.Index(i).String() + "\n")
	}
	return os.WriteFile(name+".txt", []byte(text.String()), 0o644)
}

func copyLicence() error {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/x-way/crawlerdetect").Output()
	if err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "LICENSE"))
	if err != nil {
		return err
	}
	return os.WriteFile("LICENSE", text, 0o644)
}
