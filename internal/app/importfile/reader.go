package importfile

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/extsort"
	"anabranch.dev/internal/lib/textfile"
)

// Kinds of files, whose rows need no type.
const (
	Locations  = "locations"
	Products   = "products"
	Stock      = "stock"
	Links      = "links"
	Consents   = "consents"
	History    = "history"
	OpenOrders = "open-orders"
)

// File is a file to be read. Without a kind, each row must have its type, or a mapping must give it.
type File struct{ Path, Kind string }

// Config says how files are read.
type Config struct {
	Shapes   []wire.Shape
	AsOf     time.Time         // of counts and reference data without a time
	Zone     *time.Location    // of times in CSV that have no offset; nil is UTC
	Encoding string            // of files that are not Unicode; empty if it is unknown
	Columns  map[string]string // other names of CSV columns, by their headers
	Defaults map[string]string // for fields that a mapping lacks or leaves absent
	Mappings []*Mapping        // the user's; each must fit some file
	Assume   Assumptions

	// IgnoresShipped reads a file that fits none of Mappings by the flags, even if it is a shop's export.
	IgnoresShipped bool
	// ListWeighed returns the decimals of the cluster's weighed products. It is called once, if at all.
	ListWeighed func() (map[string]int64, error)
	// IsDryRun keeps the events of each subject together, and holds the reference data that a rehearsal needs.
	IsDryRun bool
}

// sortBytes is the memory of one sorter. At most four are in use at once.
//
// Limit (api, bytes): Memory for each of the four sort buffers of `anabranch import`.
// Beyond (steps): Rows spill to a temporary file.
const sortBytes = 16 << 20

// Import is what the files hold.
type Import struct {
	Findings
	Preview    Preview
	References References
	Events     int

	files  []*file
	sorted *extsort.Sorter
}

// file is a [File] with what is known of it.
type file struct {
	File
	index   int
	assume  Assumptions // the flags, or else its mapping's
	isTable bool
	preview *FilePreview

	// Of a table.
	isGrouped, hasCurrency bool
	firstPurchase          int // a line
}

// reader is the working state of [Read].
type reader struct {
	*Import
	ctx         context.Context
	config      *Config
	scale       scale
	identifiers identifierCounts
	headers     []string // of all tables
	ownWords    ownWords
	subjects    *extsort.Sorter
	parser      wire.Parser
	key, value  encoder // for the sorters
}

// Read reads all files. The caller closes the result.
func Read(ctx context.Context, config *Config, files []File) (_ *Import, err error) {
	im := &Import{sorted: extsort.New(sortBytes)}
	r := &reader{Import: im, ctx: ctx, config: config, subjects: extsort.New(sortBytes)}
	r.scale = scale{findings: &im.Findings, listWeighed: config.ListWeighed, isWeighed: map[string]bool{}}
	r.identifiers.sorter = extsort.New(sortBytes)
	for i, f := range files {
		im.files = append(im.files, &file{File: f, index: i, assume: config.Assume, preview: &FilePreview{File: f.Path}})
		im.Preview.Files = append(im.Preview.Files, im.files[i].preview)
	}
	if err := errors.Join(r.readAll(), r.subjects.Close(), r.identifiers.sorter.Close()); err != nil {
		return nil, errors.Join(err, im.Close())
	}
	return im, nil
}

func (r *reader) readAll() error {
	// Files that may hold products come first, because these say which quantities are weights.
	turns := map[string]int{Products: -2, "": -1}
	for _, f := range slices.SortedStableFunc(slices.Values(r.files), func(a, b *file) int { return turns[a.Kind] - turns[b.Kind] }) {
		if err := cmp.Or(r.readFile(f), r.scale.endFile()); err != nil {
			return err
		}
	}
	for _, m := range r.config.Mappings {
		if !slices.ContainsFunc(r.files, func(f *file) bool { return f.preview.Mapping == m.Name }) {
			return fmt.Errorf("--mapping %s matches none of the files: it is for %s", m.Name, m.describeFiles())
		}
	}
	for _, header := range slices.Sorted(maps.Keys(r.config.Columns)) {
		if findName(r.headers, header) < 0 {
			r.addNote("--column specifies %q, but no file has that column", header)
		}
	}
	r.ownWords.review(&r.Findings)
	if err := r.reviewIdentifiers(); err != nil {
		return err
	}
	return r.reviewSubjects()
}

func (r *reader) readFile(f *file) error {
	raw, err := os.Open(f.Path)
	if err != nil {
		return err
	}
	defer raw.Close()
	text := textfile.NewReaderIn(f.Path, raw, r.config.Encoding)
	in := bufio.NewReader(text)
	isDocuments, err := holdsJSON(in)
	if isDocuments {
		return r.readDocuments(f, text, in)
	}
	if _, seekErr := raw.Seek(0, io.SeekStart); seekErr != nil {
		return cmp.Or(err, fmt.Errorf("%s: CSV must be in a file, not a pipe: %w", f.Path, seekErr))
	}
	return r.readTable(f) // which meets err again, unless a table can bear it
}

// VisitRows calls visit for each event, in the order in which they must be sent. It may keep the row.
func (im *Import) VisitRows(visit func(*Row) error) error {
	index := 0
	return im.sorted.Visit(func(_, value []byte) error {
		row := decodeRow(value, im.files)
		row.Index = index
		index++
		return visit(row)
	})
}

// Close drops the events.
func (im *Import) Close() error { return im.sorted.Close() }
