package docs_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
	"anabranch.dev/topology/retail"
)

// topicsPage says what all topics have in common, and links to the page of each.
const topicsPage = "reference/topics.md"

// block is a fenced block of a document: the words behind the fence, and what
// is in it.
type block struct {
	at   string // file:line
	info []string
	text string
}

// blocks lists a document's fenced blocks whose info string begins with words.
func blocks(t *testing.T, file string, words ...string) []block {
	t.Helper()
	found := readBlocks(t, file, words)
	if len(found) == 0 {
		t.Fatalf("%s has no block marked %q", file, words)
	}
	return found
}

// topicBlocks lists such blocks of all pages in the folder topics. The pages come in the
// order of their links in topics.md, because some examples build on earlier ones.
func topicBlocks(t *testing.T, words ...string) (found []block) {
	t.Helper()
	var linked []string
	for _, page := range regexp.MustCompile(`topics/[\w-]+\.md`).FindAllString(readProse(t, topicsPage), -1) {
		if !slices.Contains(linked, page) {
			linked = append(linked, page)
			found = append(found, readBlocks(t, "reference/"+page, words)...)
		}
	}
	if all, err := filepath.Glob("reference/topics/*.md"); err != nil || len(all) != len(linked) {
		t.Fatalf("topics.md links to %v; want %v, %v", linked, all, err)
	}
	if len(found) == 0 {
		t.Fatalf("no page in topics has a block marked %q", words)
	}
	return found
}

// readManualBlocks lists such blocks of all pages that are written by hand.
func readManualBlocks(t *testing.T, words ...string) (found []block) {
	t.Helper()
	for _, page := range listManual(t) {
		if !isGenerated(readPage(t, page)) {
			found = append(found, readBlocks(t, page, words)...)
		}
	}
	if len(found) == 0 {
		t.Fatalf("no page has a block marked %q", words)
	}
	return found
}

// readBlocks also finds the blocks that are indented in a list, and takes that indentation away.
func readBlocks(t *testing.T, file string, words []string) (found []block) {
	t.Helper()
	var open *block
	var indentation string
	for i, line := range strings.Split(readPage(t, file), "\n") {
		if open == nil {
			indentation = line[:len(line)-len(strings.TrimLeft(line, " "))]
		}
		line = strings.TrimPrefix(line, indentation)
		info, fence := strings.CutPrefix(line, "```")
		switch {
		case !fence && open != nil:
			open.text += line + "\n"
		case fence && open == nil:
			open = &block{at: fmt.Sprintf("%s:%d", file, i+1), info: strings.Fields(info)}
		case fence:
			if len(open.info) >= len(words) && slices.Equal(open.info[:len(words)], words) {
				found = append(found, *open)
			}
			open = nil
		}
	}
	return found
}

// decoder decodes with some key.
func decoder(t *testing.T) *wire.Decoder {
	t.Helper()
	key, err := wire.ParseKey(strings.Repeat("5a", wire.MinKeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	p, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	d := wire.NewDecoder(p, retailwire.Formats()...)
	if err := d.AddInputs(plan); err != nil {
		t.Fatal(err)
	}
	return d
}

// decode decodes one record that must hold one good event or a mark.
func decode(t *testing.T, b block, headers ...connectors.Header) (e operators.Event, mark operators.Mark) {
	t.Helper()
	events := 0
	mark = decoder(t).Decode("sales", &connectors.RawRecord{Value: []byte(b.text), Headers: headers},
		func(one operators.Event) { e, events = one, events+1 })
	if e.Reject != nil {
		t.Errorf("%s: refused: %s %v", b.at, e.Reject.Code, e.Reject.Fields)
	}
	if marks := len(b.info) > 1 && b.info[1] == "mark"; (mark.Time != 0) != marks || (events == 1) == marks {
		t.Errorf("%s: %d events, mark %v", b.at, events, mark.Time)
	}
	return e, mark
}
