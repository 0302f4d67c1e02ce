package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
)

// Limits of a schema together with all that it refers to.
const (
	maxSchemaBytes = 2 << 20
	maxReferences  = 256
)

// server is one URL of the registry.
type server struct {
	url    string
	client *sr.Client
}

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

// fetchFiles returns a schema, preceded by all that it refers to. A server that lacks the
// schema may only lag behind, so the others are asked too.
func (r *Registry) fetchFiles(ctx context.Context, id int32) ([]file, error) {
	var fault, away error
	for _, s := range r.servers {
		d := download{client: s.client, seen: map[string]bool{}}
		switch err := d.fetchByID(ctx, id); {
		case err == nil:
			return d.files, nil
		case isSchemaFault(err):
			fault = err
		default:
			away = errors.Join(away, fmt.Errorf("schema registry %s: %w", s.url, err))
		}
	}
	return nil, cmp.Or(fault, away)
}

// download collects the files of one schema from one server.
type download struct {
	client *sr.Client
	files  []file
	seen   map[string]bool // names of references
	bytes  int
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
		found, err := d.client.SchemaByVersion(sr.WithParams(ctx, sr.ShowDeleted), ref.Subject, ref.Version)
		if err != nil {
			return explainAnswer(err, missing)
		}
		if err := d.addSchema(ctx, ref.Name, found.Schema); err != nil {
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
