package importfile

import (
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/event"
)

// ownWords are the purposes and media of the files' consents that mean nothing to a node. Senders may keep such
// consents for themselves. But one that is only ever withdrawn was probably meant to stop marketing, and would not.
type ownWords []ownWord

type ownWord struct {
	field, word string
	known       []string
	isGranted   bool
	withdrawn   origin // first
}

func (w *ownWords) addConsent(row *Row, e wire.Value) {
	w.addWord(row, e, "purpose", event.ConsentPurposes)
	w.addWord(row, e, "medium", event.ContactMedia)
}

func (w *ownWords) addWord(row *Row, e wire.Value, field string, known []string) {
	word := readMember(e, field)
	if event.IsWildcard(word) || vocabulary.Index(known, word) >= 0 {
		return
	}
	i := slices.IndexFunc(*w, func(o ownWord) bool { return o.field == field && vocabulary.Equal(o.word, word) })
	if i < 0 && len(*w) == maxShownKinds { // a node still reports the others
		return
	} else if i < 0 {
		i, *w = len(*w), append(*w, ownWord{field: field, word: word, known: known})
	}
	if o := &(*w)[i]; readMember(e, "granted") == "true" {
		o.isGranted = true
	} else if o.withdrawn.file == nil {
		o.withdrawn = row.from
	}
}

func (w ownWords) review(findings *Findings) {
	for _, o := range w {
		if !o.isGranted && o.withdrawn.file.assume.answer(askOwnWords) != "keep" {
			findings.addDoubt(o.withdrawn.locate(), askOwnWords, "the %s %q is not one of %s, "+
				"so this consent withdrawal would have no effect",
				o.field, wire.ShownName(o.word), strings.Join(o.known, ", "))
		}
	}
}
