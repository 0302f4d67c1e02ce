package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/sr"
)

// file is the text of a schema, and the name by which others refer to it.
type file struct {
	name, text string
	format     sr.SchemaType
}

func countBytes(files []file) (n int) {
	for _, f := range files {
		n += len(f.text)
	}
	return n
}

// fetchFiles returns a schema, preceded by all that it refers to. It asks all URLs at once,
// because one may hang until ctx ends, and one that lacks the schema may only lag behind.
func (r *Registry) fetchFiles(ctx context.Context, id int32) ([]file, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	files, errs := make([][]file, len(r.cfg.URLs)), make([]error, len(r.cfg.URLs))
	var done sync.WaitGroup
	for i, url := range r.cfg.URLs {
		done.Go(func() {
			if files[i], errs[i] = r.fetchFilesFrom(ctx, url, id); errs[i] == nil {
				cancel()
			}
		})
	}
	done.Wait()
	var fault, away error
	for i, err := range errs {
		switch {
		case err == nil:
			return files[i], nil
		case isSchemaFault(err):
			fault = err
		case away == nil:
			away = fmt.Errorf("schema registry %s: %w", r.cfg.URLs[i], err)
		default:
			away = fmt.Errorf("%w; %s: %w", away, r.cfg.URLs[i], err)
		}
	}
	return nil, cmp.Or(fault, away)
}

func (r *Registry) fetchFilesFrom(ctx context.Context, url string, id int32) ([]file, error) {
	client, closeClient, err := r.cfg.openClient(url)
	if err != nil {
		return nil, err
	}
	defer closeClient()
	d := download{client: client, seen: map[string]bool{}, references: map[sr.SchemaReference]sr.Schema{}}
	r.mu.Lock()
	if e := r.unfinished.findEntry(id); e != nil {
		maps.Copy(d.references, e.references)
	}
	r.mu.Unlock()
	if err = d.fetchByID(ctx, id); err != nil && !isSchemaFault(err) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if e := r.unfinished.findEntry(id); e == nil || len(e.references) < len(d.references) {
			r.unfinished.addEntry(&entry{id: id, bytes: d.bytes, references: d.references})
		}
	}
	return d.files, err
}

// download collects the files of one schema from one server.
type download struct {
	client *sr.Client
	files  []file
	seen   map[string]bool // names of references
	bytes  int

	references map[sr.SchemaReference]sr.Schema // also those of earlier attempts
}

func (d *download) fetchByID(ctx context.Context, id int32) error {
	// SchemaByID would report a format that it does not know like a broken answer.
	var answer struct {
		Schema, SchemaType string
		References         []sr.SchemaReference
	}
	if err := d.client.Do(ctx, http.MethodGet, fmt.Sprintf("/schemas/ids/%d", id), nil, &answer); err != nil {
		return explainAnswer(err, ErrSchemaUnknown)
	}
	s := sr.Schema{Schema: answer.Schema, References: answer.References}
	if err := s.Type.UnmarshalText([]byte(answer.SchemaType)); err != nil {
		return fmt.Errorf("%w: %.100s", ErrSchemaInvalid, err)
	}
	if s.Type == sr.TypeJSON {
		s.References = nil // JSON can be read without them
	}
	return d.addSchema(ctx, fmt.Sprintf("schema-%d", id), s)
}

func (d *download) addSchema(ctx context.Context, name string, s sr.Schema) error {
	if s.Schema == "" {
		return errors.New("the answer holds no schema")
	}
	if d.bytes += len(s.Schema); d.bytes > maxSchemaBytes || max(len(d.seen), len(s.References)) > maxReferences {
		return fmt.Errorf("%w: it has more than %d bytes or %d references", ErrSchemaInvalid, maxSchemaBytes, maxReferences)
	}
	for _, ref := range s.References {
		if d.seen[ref.Name] {
			continue
		}
		d.seen[ref.Name] = true
		missing := fmt.Errorf("%w: it refers to version %d of %.100q, which the registry lacks", ErrSchemaInvalid, ref.Version, ref.Subject)
		if strings.Trim(ref.Subject, ".") == "" || ref.Version == 0 || ref.Version < -1 {
			return missing
		}
		if d.references[ref].Schema == "" {
			found, err := d.client.SchemaByVersion(sr.WithParams(ctx, sr.ShowDeleted), ref.Subject, ref.Version)
			if err != nil {
				return explainAnswer(err, missing)
			}
			d.references[ref] = found.Schema
		}
		if err := d.addSchema(ctx, ref.Name, d.references[ref]); err != nil {
			return err
		}
	}
	d.files = append(d.files, file{name, s.Schema, s.Type})
	return nil
}

// explainAnswer returns missing only if a registry says so with one of its own codes. A bare
// 404 comes from a proxy or a wrong URL, and must not turn a whole topic into dead letters.
func explainAnswer(err, missing error) error {
	answer, ok := errors.AsType[*sr.ResponseError](err)
	switch {
	case !ok:
		return err
	case answer.StatusCode == http.StatusUnauthorized || answer.StatusCode == http.StatusForbidden:
		return fmt.Errorf("it refuses the login with status %d", answer.StatusCode)
	case answer.StatusCode != http.StatusNotFound:
		return fmt.Errorf("it answers with status %d", answer.StatusCode)
	}
	switch answer.SchemaError() {
	case sr.ErrSchemaNotFound, sr.ErrSubjectNotFound, sr.ErrVersionNotFound:
		return missing
	}
	return errors.New("status 404 without a registry's error code; check the URL")
}
