package retailapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
)

// followEPCISBinding gives all answers below [epcisPath] the headers, media types and exceptions of
// GS1's REST binding, whether they come from a handler, from huma or from a guard.
func followEPCISBinding(maxBodyBytes int64, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, epcisPath+"/") {
			next.ServeHTTP(w, r)
			return
		}
		if r.Method == http.MethodPost || r.Method == http.MethodOptions {
			w.Header().Set("GS1-EPCIS-Capture-Limit", strconv.Itoa(wire.MaxBatchEvents))
			w.Header().Set("GS1-EPCIS-Capture-File-Size-Limit", strconv.FormatInt(min(maxBodyBytes, wire.MaxRecordBytes), 10))
		}
		out := &epcisWriter{ResponseWriter: w, mediaType: chooseMediaType(r.Header.Values("Accept"))}
		// A sender of XML often asks for it too, and its events must not be lost for that.
		if out.mediaType == "" && r.Method != http.MethodPost {
			problem.Write(out, problem.New(http.StatusNotAcceptable, codeNotAcceptable,
				"the Accept header must allow application/json or application/ld+json"))
		} else {
			next.ServeHTTP(out, r)
		}
		out.finishProblem(r.Method)
	})
}

// chooseMediaType returns the kind of JSON that Accept headers prefer, or "" if they allow none.
func chooseMediaType(accept []string) (chosen string) {
	ranges := strings.Join(accept, ",")
	if strings.TrimSpace(ranges) == "" {
		return "application/json"
	}
	best := 0.0
	for text := range strings.SplitSeq(ranges, ",") {
		name, parameters, _ := mime.ParseMediaType(text) // a faulty range allows nothing
		weight, err := strconv.ParseFloat(parameters["q"], 64)
		if err != nil {
			weight = 1
		}
		if name == "*/*" || name == "application/*" {
			name = "application/json"
		}
		if (name == "application/json" || name == "application/ld+json") && weight > best {
			chosen, best = name, weight
		}
	}
	return chosen
}

// epcisWriter holds a problem back until its exception is named.
type epcisWriter struct {
	http.ResponseWriter
	mediaType string
	status    int // of a problem
	problem   bytes.Buffer
}

// Unwrap lets [http.ResponseController] set deadlines.
func (w *epcisWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w *epcisWriter) WriteHeader(status int) {
	if status >= http.StatusBadRequest {
		w.status = status
		return
	}
	if w.mediaType != "" && w.Header().Get("Content-Type") == "application/json" {
		w.Header().Set("Content-Type", w.mediaType)
	}
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *epcisWriter) Write(text []byte) (int, error) {
	if w.status != 0 {
		return w.problem.Write(text)
	}
	return w.ResponseWriter.Write(text)
}

func (w *epcisWriter) finishProblem(method string) {
	if w.status == 0 {
		return
	}
	if w.status == http.StatusMethodNotAllowed && method == http.MethodOptions { // the binding's discovery; Allow is set
		h := w.Header()
		h.Del("Content-Type")
		h.Set("Allow", strings.Join(append(h["Allow"], method), ", "))
		h.Set("GS1-EPCIS-Version", epcisVersion)
		h.Set("GS1-CBV-Version", epcisVersion)
		w.ResponseWriter.WriteHeader(http.StatusNoContent)
		return
	}
	var p problem.Problem
	if err := json.Unmarshal(w.problem.Bytes(), &p); err != nil {
		p = *problem.New(w.status, problem.CodeInternal, w.problem.String())
	}
	if p.Code == problem.CodeBadParameter {
		p.Status, p.Title = http.StatusBadRequest, http.StatusText(http.StatusBadRequest)
	}
	problem.Write(w.ResponseWriter, nameException(&p, method))
}

// exceptions are the binding's types of problems.
var exceptions = map[int]string{
	http.StatusBadRequest:            "ValidationException",
	http.StatusUnauthorized:          "SecurityException",
	http.StatusForbidden:             "SecurityException",
	http.StatusNotFound:              "NoSuchNameException",
	http.StatusNotAcceptable:         "NotAcceptableException",
	http.StatusConflict:              "ResourceAlreadyExistsException",
	http.StatusRequestEntityTooLarge: "CaptureLimitExceededException",
	http.StatusUnsupportedMediaType:  "UnsupportedMediaTypeException",
}

func nameException(p *problem.Problem, method string) *problem.Problem {
	name := cmp.Or(exceptions[p.Status], "ImplementationException")
	if p.Code == problem.CodeBadParameter && method != http.MethodPost {
		name = "QueryParameterException"
	}
	p.Type = "epcisException:" + name
	return p
}
