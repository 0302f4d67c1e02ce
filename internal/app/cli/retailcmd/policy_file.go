package retailcmd

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// readPolicy turns a YAML or JSON file into a policy.published event in JSON. A file
// without an id gets a new one each time. Nothing in this file contacts a node.
func readPolicy(stdin io.Reader, file string, shadow bool) ([]byte, error) {
	body, err := ui.ReadFile(stdin, file)
	if err != nil {
		return nil, err
	}
	var doc map[string]any
	if err := yaml.Unmarshal(body, &doc); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if doc == nil {
		return nil, fmt.Errorf("%s: is empty", file)
	}
	if inForce, ok := doc["current"].(map[string]any); ok { // the output of 'policy get -o yaml'
		doc = inForce
	}
	if shadow {
		doc["shadow"] = true
	}
	for field, value := range map[string]any{"id": rand.Text(), "source": "anabranch-cli", "type": policyType, "time": time.Now().UTC()} {
		if _, given := doc[field]; !given {
			doc[field] = value
		}
	}
	return json.Marshal(doc)
}

// policyType is the event that publishes a policy.
const policyType = "policy.published"

// checkPolicyFile reads a policy, decodes it as a node would, and lists its faults.
func checkPolicyFile(stdin io.Reader, file string, shadow bool) (body []byte, faults []string, err error) {
	if body, err = readPolicy(stdin, file, shadow); err != nil {
		return nil, nil, err
	}
	p, fault := decodePolicy(body)
	if fault != "" {
		return nil, []string{fault}, nil
	}
	unknown, err := findUnknownFields(body)
	return body, append(unknown, policy.CheckInDetail(p)...), err
}

// findUnknownFields lists the fields of a document that no policy has. Nodes ignore them,
// as in any event, so a mistyped setting would silently be zero.
func findUnknownFields(body []byte) ([]string, error) {
	var given map[string]any
	if err := json.Unmarshal(body, &given); err != nil {
		return nil, err
	}
	for _, field := range []string{"id", "source", "type", "time", "version", "published"} {
		delete(given, field)
	}
	return findUnknownBelow("", given, reflect.TypeFor[event.PolicyPublished]()), nil
}

// findUnknownBelow goes by the type, because an encoded policy lacks the rare fields that are empty.
func findUnknownBelow(path string, given any, t reflect.Type) (faults []string) {
	switch given := given.(type) {
	case map[string]any:
		known := listFieldTypes(t)
		for _, name := range slices.Sorted(maps.Keys(given)) {
			if field, ok := known[name]; ok {
				faults = append(faults, findUnknownBelow(path+"."+name, given[name], field)...)
			} else {
				faults = append(faults, fmt.Sprintf("%s is unknown; the valid fields are %s",
					strings.TrimPrefix(path+"."+name, "."),
					strings.Join(slices.Sorted(maps.Keys(known)), ", ")))
			}
		}
	case []any:
		for i := range given {
			faults = append(faults, findUnknownBelow(fmt.Sprintf("%s[%d]", path, i), given[i], t)...)
		}
	}
	return faults
}

// listFieldTypes returns the fields of a struct, or of those that a pointer or list holds, by their names in a document.
func listFieldTypes(t reflect.Type) map[string]reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	types := map[string]reflect.Type{}
	for field := range t.Fields() {
		if name := field.Tag.Get("v"); name != "" {
			types[name] = field.Type
		}
	}
	return types
}

// decodePolicy decodes a policy as a node would, or says what is wrong with it.
func decodePolicy(body []byte) (p *event.PolicyPublished, fault string) {
	decoder := wire.NewKeylessDecoder(retailwire.Formats()...)
	e := decoder.Unmarshal(policyType, body)
	if e.Reject != nil {
		_, fault := wire.ExplainReject(e.Reject)
		return nil, fault
	}
	p, ok := e.Payload.Value.(*event.PolicyPublished)
	if !ok {
		return nil, "type " + e.Type + " is not " + policyType
	}
	return p, ""
}
