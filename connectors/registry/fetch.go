package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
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

// request is one try at a schema.
type request struct {
	id        schemaID
	delivered schemaID // see [subjectHistory]
	isLast    bool     // no other try follows if the schema is missing
}

// schema is a registry's answer. The library's own type would report a format that it does not know like a broken answer.
type schema struct {
	Schema, SchemaType string
	Subject            string // with its context; only newer registries name it
	References         []reference
}

// reference leads to a version of a subject, or of an artifact of Apicurio.
type reference struct {
	Name, Subject string
	Version       int

	group, artifactVersion string
}

// fetchFiles returns a schema, preceded by all that it refers to. It asks all URLs at once,
// because one may hang until ctx ends, and one that lacks the schema may only lag behind.
func (r *Registry) fetchFiles(ctx context.Context, req request) ([]file, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	files, errs := make([][]file, len(r.cfg.URLs)), make([]error, len(r.cfg.URLs))
	var done sync.WaitGroup
	for i, address := range r.cfg.URLs {
		done.Go(func() {
			if files[i], errs[i] = r.fetchFilesFrom(ctx, address, req); errs[i] == nil {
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

func (r *Registry) fetchFilesFrom(ctx context.Context, address string, req request) ([]file, error) {
	confluent, apicurio, closeClients, err := r.cfg.openClients(address)
	if err != nil {
		return nil, err
	}
	defer closeClients()
	d := download{request: req, confluent: confluent, apicurio: apicurio, hasLogin: r.cfg.User != "" || r.cfg.TokenFile != "",
		seen: map[string]bool{}, references: map[reference]schema{}}
	r.mu.Lock()
	if e := r.unfinished.findEntry(req.id); e != nil {
		maps.Copy(d.references, e.references)
	}
	r.mu.Unlock()
	if err = d.fetchAll(ctx); err != nil && !isSchemaFault(err) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if e := r.unfinished.findEntry(req.id); e == nil || len(e.references) < len(d.references) {
			r.unfinished.addEntry(&entry{id: req.id, bytes: d.bytes, references: d.references})
		}
	}
	return d.files, err
}

// download collects the files of one schema from one server.
type download struct {
	request
	confluent, apicurio *sr.Client
	hasLogin            bool

	files      []file
	seen       map[string]bool // names of references
	bytes      int
	references map[reference]schema // also those of earlier attempts
}

func (d *download) fetchJSON(ctx context.Context, path string, into any, params ...sr.Param) error {
	return d.confluent.Do(sr.WithParams(ctx, params...), http.MethodGet, path, nil, into)
}

func (d *download) fetchAll(ctx context.Context) error {
	s, err := d.findRoot(ctx)
	if err != nil {
		return err
	}
	var format sr.SchemaType
	if err := format.UnmarshalText([]byte(s.SchemaType)); err != nil {
		return fmt.Errorf("%w: %.100s", ErrSchemaInvalid, err)
	}
	if format == sr.TypeJSON {
		s.References = nil // JSON can be read without them
	}
	if len(s.References) > 0 && s.Subject == "" && !d.id.isApicurio() {
		s.Subject, err = d.fetchOwner(ctx)
		if err != nil {
			return explainAnswer(err)
		}
	}
	return d.addSchema(ctx, "schema-"+d.id.String(), s, format)
}

// findRoot returns the schema that the record names, or explains why it is missing.
func (d *download) findRoot(ctx context.Context) (schema, error) {
	s, err := d.fetchRoot(ctx, d.id, d.id.subject)
	if err == nil {
		return s, nil
	}
	if isTransient(err) {
		return schema{}, explainAnswer(err)
	}
	isInContext, err := d.explainMissing(ctx, err)
	// A producer may name its subjects otherwise. Confluent's registry then turns to the default context by itself,
	// and others have to be asked. If there may be other contexts, that comes last, since a replica that lags may have the id only there.
	if d.id.kind != plainID || isInContext {
		return schema{}, err
	}
	switch isUnknown := errors.Is(err, ErrSchemaUnknown); {
	case isUnknown && !d.isLast && d.countContexts(ctx) != 1:
		return schema{}, err
	case !isUnknown && d.countContexts(ctx) > 1:
		return schema{}, err // The subject that the login may not read can be in any of them.
	}
	if s, bareErr := d.fetchRoot(ctx, d.id, ""); bareErr == nil {
		return s, nil
	}
	return schema{}, err
}

// countContexts returns 0 if the registry does not tell. One that lacks the route has only the default context.
func (d *download) countContexts(ctx context.Context) int {
	var contexts []string
	err := d.fetchJSON(ctx, "/contexts", &contexts)
	if readStatus(err) == http.StatusNotFound && !saysMissing(err) {
		return 1
	}
	if len(contexts) == 1 && contexts[0] != "." { // the default one may be left out
		return 2
	}
	return len(contexts)
}

// fetchRoot asks for an id. The subject may be empty.
func (d *download) fetchRoot(ctx context.Context, id schemaID, subject string) (s schema, err error) {
	switch {
	case id.isApicurio():
		return d.fetchArtifact(ctx, locateApicurioID(id))
	case id.kind == guid:
		err = d.fetchJSON(ctx, "/schemas/guids/"+id.String(), &s)
	default:
		err = d.fetchJSON(ctx, "/schemas/ids/"+id.String(), &s, sr.Subject(subject))
	}
	return s, err
}

// fetchOwner returns a subject in the context of the record's schema. It is empty if the registry does not tell.
func (d *download) fetchOwner(ctx context.Context) (string, error) {
	path, params := "/schemas/ids/"+d.id.String()+"/versions", []sr.Param{sr.Subject(d.id.subject), sr.ShowDeleted}
	if d.id.kind == guid {
		path, params = "/schemas/guids/"+d.id.String()+"/ids", nil
	}
	var answer []byte
	err := d.fetchJSON(ctx, path, &answer, params...)
	if isTransient(err) {
		return "", err // A guess could lead to the schemas of another context.
	}
	var owners []struct{ Subject, Context string }
	if json.Unmarshal(answer, &owners) != nil || len(owners) == 0 {
		return "", nil
	}
	if name := strings.Trim(owners[0].Context, ":."); name != "" {
		return ":." + name + ":", nil
	}
	return owners[0].Subject, nil
}

func (d *download) addSchema(ctx context.Context, name string, s schema, format sr.SchemaType) error {
	if s.Schema == "" {
		return errors.New("the response contains no schema")
	}
	if d.bytes += len(s.Schema); d.bytes > maxSchemaBytes || max(len(d.seen), len(s.References)) > maxReferences {
		return fmt.Errorf("%w: it has more than %d bytes or %d references", ErrSchemaInvalid, maxSchemaBytes, maxReferences)
	}
	for _, ref := range s.References {
		if d.seen[ref.Name] {
			continue
		}
		d.seen[ref.Name] = true
		found, err := d.fetchReference(ctx, ref, findContext(s.Subject))
		if err != nil {
			return err
		}
		if err := d.addSchema(ctx, ref.Name, found, format); err != nil {
			return err
		}
	}
	d.files = append(d.files, file{name, s.Schema, format})
	return nil
}

// fetchReference looks in the context of the schema that holds a reference, unless that names its own.
func (d *download) fetchReference(ctx context.Context, ref reference, holderContext string) (s schema, err error) {
	version := cmp.Or(ref.artifactVersion, fmt.Sprint(ref.Version))
	// Dots alone would lead to another path.
	if strings.Trim(ref.Subject, ".") == "" || strings.Trim(version, ".") == "" || ref.group != "" && strings.Trim(ref.group, ".") == "" ||
		ref.artifactVersion == "" && (ref.Version == 0 || ref.Version < -1) {
		return s, fmt.Errorf("%w: it references version %.20s of %.100q, which is not a valid reference",
			ErrSchemaInvalid, version, ref.Subject)
	}
	if findContext(ref.Subject) == "" {
		ref.Subject = holderContext + ref.Subject
	}
	switch {
	case d.references[ref].Schema != "":
		return d.references[ref], nil
	case d.id.isApicurio():
		s, err = d.fetchArtifact(ctx, locateArtifact(ref))
	case ref.Version == -1:
		err = d.fetchJSON(ctx, "/subjects/"+url.PathEscape(ref.Subject)+"/versions/latest", &s, sr.ShowDeleted)
	default:
		err = d.fetchJSON(ctx, "/subjects/"+url.PathEscape(ref.Subject)+"/versions/"+version, &s, sr.ShowDeleted)
	}
	if saysMissing(err) {
		return s, fmt.Errorf("%w: version %.20s of %.100q", errMissingReference, version, ref.Subject)
	}
	if err != nil {
		return s, fmt.Errorf("subject %.100q: %w", ref.Subject, explainAnswer(err))
	}
	s.Subject = ref.Subject
	d.references[ref] = s
	return s, nil
}
