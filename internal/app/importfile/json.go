package importfile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/textfile"
)

// holdsJSON looks at the start of a file.
func holdsJSON(in *bufio.Reader) (bool, error) {
	head, err := in.Peek(1024)
	if err == io.EOF {
		err = nil
	}
	if head = bytes.TrimLeft(head, " \t\n["); len(head) == 0 {
		return err == nil, err
	}
	return head[0] == '{' || head[0] == ']', err
}

// maxDocumentBytes bounds memory. It is above what a node takes.
//
// Limit (api, bytes): One JSON object in an import file.
// Beyond (refusal): Nothing is imported.
const maxDocumentBytes = 16 << 20

// readDocuments reads JSON objects: one a line, indented, or in an array.
func (r *reader) readDocuments(f *file, text *textfile.Reader, in io.Reader) error {
	mapper, err := r.compileForDocuments(f)
	if err != nil {
		return err
	}
	splitter, documents, notes := documentSplitter{nextLine: 1}, bufio.NewScanner(in), rowNotes{}
	documents.Buffer(make([]byte, 256<<10), maxDocumentBytes)
	documents.Split(splitter.split)
	for documents.Scan() && r.ctx.Err() == nil {
		f.preview.Rows++
		r.readDocument(origin{file: f, line: splitter.line}, documents.Bytes(), mapper, notes)
	}
	switch err := documents.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return fmt.Errorf("%s:%d: the JSON value that starts here does not end within %d MiB",
			f.Path, splitter.nextLine, maxDocumentBytes>>20)
	case errors.Is(err, errNoObject):
		return fmt.Errorf("%s:%d: %w", f.Path, splitter.nextLine, err)
	case err != nil:
		return err
	case f.preview.Rows == 0 && !splitter.isArray && r.ctx.Err() == nil:
		return fmt.Errorf("%s: is empty", f.Path)
	}
	if line := text.GuessedLine(); line > 0 {
		r.addDoubt(Position{f.Path, line}, askEncoding, "the line is not UTF-8, and its encoding cannot be detected")
	}
	r.Notes = append(r.Notes, text.Notes...)
	r.addRowNotes(notes)
	return r.ctx.Err()
}

// compileForDocuments returns nil if the documents are events.
func (r *reader) compileForDocuments(f *file) (*mapping.FileMapper, error) {
	m := chooseMapping(r.config.Mappings, f.Kind, nil)
	if m == nil {
		return nil, nil
	}
	spec, err := m.copySpec()
	if err != nil {
		return nil, err
	}
	return r.config.compileMapping(f, m, spec, nil)
}

func (r *reader) readDocument(from origin, document []byte, mapper *mapping.FileMapper, notes rowNotes) {
	if mapper == nil {
		if row, err := r.makeRow(from, document, nil); err != nil {
			r.refuseRow(from.locate(), row.Type, err)
		} else {
			r.addRow(row)
		}
		return
	}
	mapped, err := mapper.MapRecord(document)
	if err == nil {
		err = r.addEvents(from, mapped.Events, nil)
	}
	if err != nil {
		r.refuseRow(from.locate(), mapped.Type, err)
	} else if mapped.Ignored != "" {
		notes.add(from.locate(), 1, "skipped, because "+mapped.Ignored)
	}
}

var errNoObject = errors.New("the value that starts here is not a JSON object")

// documentSplitter finds the objects of a file. A line that is none is passed on too, so that it is refused alone.
type documentSplitter struct {
	line, nextLine int
	isArray        bool
}

func (s *documentSplitter) split(data []byte, atEOF bool) (advance int, document []byte, err error) {
	rest := bytes.TrimLeft(data, " \t\n,[]")
	skipped := data[:len(data)-len(rest)]
	s.isArray = s.isArray || bytes.IndexByte(skipped, '[') >= 0
	s.nextLine += bytes.Count(skipped, []byte("\n"))
	if len(rest) > 0 {
		document, err = s.cutDocument(rest, atEOF)
	}
	s.line = s.nextLine
	s.nextLine += bytes.Count(document, []byte("\n"))
	return len(skipped) + len(document), document, err
}

// cutDocument returns nil if it needs more text.
func (s *documentSplitter) cutDocument(text []byte, atEOF bool) ([]byte, error) {
	var line []byte
	isEnded := s.isArray
	if !s.isArray {
		line, _, isEnded = bytes.Cut(text, []byte("\n"))
	}
	if isEnded && json.Valid(line) {
		return line, nil
	}
	if text[0] == '{' {
		var whole json.RawMessage
		switch err := json.NewDecoder(bytes.NewReader(text)).Decode(&whole); {
		case err == nil:
			return whole, nil
		case errors.Is(err, io.ErrUnexpectedEOF) && !atEOF:
			return nil, nil
		}
	}
	switch {
	case !isEnded && !atEOF:
		return nil, nil
	case len(bytes.TrimSpace(line)) <= 1:
		return nil, errNoObject
	}
	return line, nil
}
