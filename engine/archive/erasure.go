package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/operators"
)

// Erasure is an outside event that repeats an erasure, with the entry that carried it out.
type Erasure struct {
	Timeline TimelineID // [Writer.PutErasures] takes the zero value for its own
	Group    int
	Index    uint64
	Event    operators.Event
}

func (e *Erasure) sharesEntryWith(other *Erasure) bool {
	return e.Timeline == other.Timeline && e.Group == other.Group && e.Index == other.Index
}

// ErasureLevel is the feature level that events are encoded in. Every build with an archive reads it.
const ErasureLevel = 7

// PutErasures archives erasures for good. Those of one entry share an object. It is named by its content,
// so every replica may upload the same erasures, any number of times.
func (w *Writer) PutErasures(ctx context.Context, erasures []Erasure) error {
	if len(erasures) == 0 {
		return nil
	}
	objects, err := w.claimArchive(ctx)
	if err != nil {
		return err
	}
	defer w.erasureUploads.Add(1)
	var content []byte
	for i, e := range erasures {
		event, err := objects.codec.Append(nil, ErasureLevel, &e.Event)
		if err != nil {
			return fmt.Errorf("encode an erasure of entry %d: %w", e.Index, err)
		}
		content = appendBytes(content, event)
		if i+1 < len(erasures) && e.sharesEntryWith(&erasures[i+1]) {
			continue
		}
		dir := logID{cmp.Or(e.Timeline, w.timeline), e.Group}.erasureDir()
		name := fmt.Sprintf("%s%016x-%s", dir, e.Index, objects.hashForName(dir, content))
		if _, err := objects.writeData(ctx, name, content); err != nil {
			return err
		}
		content = content[:0]
	}
	return nil
}

// countErasures adds the objects that h does not count yet.
func (s *sealedStore) countErasures(ctx context.Context, id logID, h *head) error {
	names, err := s.listNames(ctx, id.erasureDir(), h.LastErasure, erasurePattern)
	if len(names) > 0 {
		h.Erasures += len(names)
		h.LastErasure = names[len(names)-1]
	}
	return err
}

// ReadErasures returns the erasures of all timelines, ordered by incarnation, group and index. One may come
// twice. If objects are missing or damaged, it returns the other erasures together with the error.
func (r *Reader) ReadErasures(ctx context.Context, c *Catalog) ([]Erasure, error) {
	names, err := r.objects.listNames(ctx, erasuresPrefix, "", erasurePattern)
	if err != nil {
		return nil, err
	}
	var faults []error
	for _, timeline := range c.Timelines {
		for _, log := range timeline.Logs {
			faults = append(faults, log.checkErasureCount(names))
		}
	}
	var all []Erasure
	for erasures, err := range fetchAhead(ctx, r.parallel, withoutErrors(names), r.objects.readErasureObject) {
		if err != nil && !IsUnusable(err) {
			return nil, err
		}
		faults = append(faults, err)
		all = append(all, erasures...)
	}
	return all, errors.Join(faults...)
}

// checkErasureCount compares the head's count with the sorted names of all erasures.
func (l *Log) checkErasureCount(names []string) error {
	from, _ := slices.BinarySearch(names, l.id.erasureDir())
	to, _ := slices.BinarySearch(names, l.head.LastErasure+afterAll)
	if l.head.Erasures > 0 && to-from < l.head.Erasures {
		return fmt.Errorf("%s: %w: found only %d of %d erasure objects",
			l.id.erasureDir(), ErrMissing, to-from, l.head.Erasures)
	}
	return nil
}

func (s *sealedStore) readErasureObject(ctx context.Context, name string) ([]Erasure, error) {
	id, index, ok := parseErasureName(name)
	if !ok {
		return nil, fmt.Errorf("%s: %w: the object is not in a group's directory", name, ErrDamaged)
	}
	content, err := s.readContent(ctx, name)
	if err != nil {
		return nil, err
	}
	events, err := splitBytes(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	erasures := make([]Erasure, len(events))
	for i, event := range events {
		erasures[i] = Erasure{Timeline: id.timeline, Group: id.group, Index: index}
		if err := s.codec.Decode(event, &erasures[i].Event); err != nil {
			return nil, fmt.Errorf("%s: %w: %w", name, ErrDamaged, err)
		}
	}
	return erasures, nil
}
