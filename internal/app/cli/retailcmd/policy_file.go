package retailcmd

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"anabranch.dev/connectors/policyfile"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// policyType is the event that publishes a policy.
const policyType = "policy.published"

// readPolicy turns a YAML or JSON file into a policy.published event in JSON. It ignores unknown fields. Nothing in
// this file contacts a node.
func readPolicy(stdin io.Reader, file string, shadow bool) ([]byte, error) {
	f, err := readPolicyFile(stdin, file)
	if err != nil {
		return nil, err
	}
	if len(f.Invalid) > 0 {
		return nil, fmt.Errorf("%s: %w", file, f.Invalid[0])
	}
	return encodePolicy(f, shadow)
}

func readPolicyFile(stdin io.Reader, file string) (*policyfile.File, error) {
	text, err := ui.ReadFile(stdin, file)
	if err != nil {
		return nil, err
	}
	f, err := policyfile.Read(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return f, nil
}

// encodePolicy completes the envelope. A file without an id gets a new one each time.
func encodePolicy(f *policyfile.File, shadow bool) ([]byte, error) {
	if shadow {
		f.Fields["shadow"] = true
	}
	envelope := map[string]any{"id": rand.Text(), "source": "anabranch-cli", "type": policyType, "time": time.Now().UTC()}
	for field, value := range envelope {
		if _, given := f.Fields[field]; !given {
			f.Fields[field] = value
		}
	}
	return json.Marshal(f.Fields)
}

// checkPolicyFile reads a policy, decodes it as a node would, and lists its faults with their lines.
func checkPolicyFile(stdin io.Reader, file string, shadow bool) (body []byte, faults []string, err error) {
	f, err := readPolicyFile(stdin, file)
	if err != nil {
		return nil, nil, err
	}
	for _, fault := range slices.Concat(f.Unknown, f.Invalid) {
		faults = append(faults, fault.Error())
	}
	if len(f.Invalid) > 0 {
		return nil, faults, nil
	}
	if body, err = encodePolicy(f, shadow); err != nil {
		return nil, nil, err
	}
	p, fault := decodePolicy(body)
	if fault != "" {
		return nil, append(faults, f.Locate(fault).Error()), nil
	}
	for _, fault := range policy.CheckInDetail(p) {
		faults = append(faults, f.Locate(fault).Error())
	}
	return body, faults, nil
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
