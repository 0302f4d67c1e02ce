package registry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// This file decides what it means that a registry does not hand out a schema. The status alone does not tell:
//
//	404  the id is unknown, or a replica lags, or the login lacks a right (Karapace)
//	403  the login is refused or lacks a right, or the id is unknown (Redpanda)
//
// Only an unknown id may make dead letters, and only the other causes may hold up a partition.

const (
	// Limit (events): How long a record waits for an unknown schema, in case a registry replica lags.
	// Beyond (refusal): The record is rejected with `schema_unknown`. For the next minute, the topic's records with
	// other unknown schemas do not wait.
	defaultMaxLag = 8 * state.Second
	// waitEvery keeps a topic with many wrong ids moving.
	waitEvery = time.Minute

	firstPause, longestPause = 50 * time.Millisecond, time.Second
)

// errMissingReference is a fault of the schema, unless a replica lags.
var errMissingReference = fmt.Errorf("%w: a referenced schema is missing from the registry", ErrSchemaInvalid)

// subjectHistory is what earlier downloads have shown about a subject.
type subjectHistory struct {
	delivered schemaID  // the last schema that came; its subject is empty if none has
	waitEnds  time.Time // of the last wait for a replica; zero once a schema has come
}

func (h subjectHistory) canBeginWait(now time.Time) bool { return now.After(h.waitEnds.Add(waitEvery)) }

func (r *Registry) findHistory(subject string) subjectHistory {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.subjects[subject]
}

// beginWait returns the end of the subject's wait. All its ids share one, which outlasts a caller's deadline.
func (r *Registry) beginWait(subject string) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.subjects[subject]
	if now := time.Now(); h.canBeginWait(now) {
		h.waitEnds = now.Add(r.cfg.MaxLag)
		r.subjects[subject] = h
	}
	return h.waitEnds
}

// awaitFiles asks for a schema until it comes, or until a replica has had its time to learn of it.
// An id that was missing before is asked for once.
func (r *Registry) awaitFiles(ctx context.Context, id schemaID, wasMissing bool) ([]file, error) {
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		h, now := r.findHistory(id.subject), time.Now()
		isLast := wasMissing || !now.Before(h.waitEnds) && !h.canBeginWait(now)
		files, err := r.fetchFiles(ctx, request{id: id, delivered: h.delivered, isLast: isLast})
		if isLast || !errors.Is(err, ErrSchemaUnknown) && !errors.Is(err, errMissingReference) {
			return files, err
		}
		if !wait.Sleep(ctx, min(pause, time.Until(r.beginWait(id.subject)))) {
			return nil, fmt.Errorf("not found in the registry yet: %w", ctx.Err())
		}
	}
}

// explainMissing returns an error that is [ErrSchemaUnknown] only if the login could have read the schema.
// refusal is the answer to the request for it. isInContext means that the subject is not in the default context.
func (d *download) explainMissing(ctx context.Context, refusal error) (isInContext bool, _ error) {
	isMissing, isForbidden := saysMissing(refusal), readStatus(refusal) == http.StatusForbidden
	lacksRoute := !isMissing && readStatus(refusal) == http.StatusNotFound && d.id.kind != plainID
	switch {
	case !isMissing && !isForbidden && !lacksRoute:
		return false, explainAnswer(refusal)
	case isMissing && !d.isLast:
		return false, ErrSchemaUnknown
	}
	var latest struct{ Subject, Schema string }
	err := d.fetchJSON(ctx, "/subjects/"+url.PathEscape(d.id.subject)+"/versions/latest", &latest)
	isDenied := readStatus(err) == http.StatusForbidden || readStatus(err) == http.StatusUnauthorized
	var subjects []string
	if isDenied || saysMissing(err) && d.hasLogin { // A registry may hide what a login may not read.
		listErr := d.fetchJSON(ctx, "/subjects", &subjects)
		isDenied = isDenied || listErr == nil && len(subjects) == 0
		if isTransient(listErr) {
			err = listErr
		}
	}
	mayRead := !isDenied && (latest.Schema != "" || saysMissing(err))
	// With other names of subjects than the default, the login needs no right to this one.
	mayRead = mayRead || hasOtherNames(subjects, d.id.subject) || d.isStillDelivered(ctx)
	isInContext = findContext(latest.Subject) != ""
	switch {
	case !mayRead && isDenied:
		return false, fmt.Errorf("access denied: the credentials are wrong, or may not read the subject %s: status %d",
			d.id.subject, readStatus(refusal))
	case !mayRead && !isMissing:
		return false, explainAnswer(refusal)
	case !mayRead && d.hasLogin && isTransient(err):
		return false, fmt.Errorf("the schema was not found, and the request that checks read access to the "+
			"subject %s failed: %w", d.id.subject, explainAnswer(err))
	case lacksRoute:
		return isInContext, fmt.Errorf("%w: the registry does not support this kind of schema id", ErrSchemaUnknown)
	case isForbidden || d.hasLogin:
		return isInContext, fmt.Errorf("%w, or hidden from this user: status %d", ErrSchemaUnknown, readStatus(refusal))
	}
	return isInContext, ErrSchemaUnknown
}

// hasOtherNames reports whether a login sees subjects, and none ends in -value or -key as the topic's own does. One that
// sees those of other topics is valid too, but probably lacks a right to this one.
func hasOtherNames(subjects []string, own string) bool {
	ending := own[max(0, strings.LastIndexByte(own, '-')):]
	return len(subjects) > 0 && !slices.ContainsFunc(subjects, func(s string) bool { return strings.HasSuffix(s, ending) })
}

// isStillDelivered reports whether the registry hands out a schema that the subject's records have used before.
func (d *download) isStillDelivered(ctx context.Context) bool {
	if d.delivered.subject == "" {
		return false
	}
	s, err := d.fetchRoot(ctx, d.delivered, d.delivered.subject)
	if err != nil {
		s, err = d.fetchRoot(ctx, d.delivered, "")
	}
	return err == nil && s.Schema != ""
}

// readStatus returns 0 unless an error is an answer.
func readStatus(err error) int {
	if answer, ok := errors.AsType[*sr.ResponseError](err); ok {
		return answer.StatusCode
	}
	return 0
}

// isTransient reports whether the next try may get an answer where this one got none.
func isTransient(err error) bool {
	status := readStatus(err)
	return err != nil && (status == 0 || status == http.StatusTooManyRequests || status >= 500 && status != http.StatusNotImplemented)
}

// saysMissing is true only if a registry says so in its own way. A bare 404 comes from a proxy or a
// wrong URL, and must not turn a whole topic into dead letters.
func saysMissing(err error) bool {
	answer, ok := errors.AsType[*sr.ResponseError](err)
	if !ok || answer.StatusCode != http.StatusNotFound {
		return false
	}
	switch answer.SchemaError() {
	case sr.ErrSchemaNotFound, sr.ErrSubjectNotFound, sr.ErrVersionNotFound:
		return true
	}
	return namesMissingArtifact(answer.Raw)
}

// explainAnswer words an error that makes a record wait.
func explainAnswer(err error) error {
	switch status := readStatus(err); status {
	case 0:
		return err
	case http.StatusUnauthorized, http.StatusForbidden:
		return fmt.Errorf("access denied with status %d; check the credentials and their permissions", status)
	case http.StatusNotFound:
		return errors.New("status 404 without a registry's error code; check the URL")
	default:
		return fmt.Errorf("the registry returned status %d", status)
	}
}

// findContext returns what a subject such as ":.shop:orders-value" begins with, or "" if it names no context.
func findContext(subject string) string {
	if rest, ok := strings.CutPrefix(subject, ":."); ok {
		name, _, _ := strings.Cut(rest, ":")
		return ":." + name + ":"
	}
	return ""
}
