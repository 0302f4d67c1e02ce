package retailcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// newPolicyDiff flattens two versions of a policy into paths and values, and prints those
// that differ. It changes nothing.
func newPolicyDiff() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "diff NAME [FROM [TO]]",
		Short: "Show what differs between two versions of a policy",
		Long: `FROM and TO are versions and default to the active version. "diff NAME 3" shows what has
changed since version 3; "diff NAME -f policy.yaml" shows what the file would change.`,
		Example: "  anabranch policy diff allocation 3 4\n  anabranch policy diff allocation -f policy.yaml",
		Args:    cobra.RangeArgs(1, 3),
	}
	var file string
	cmd.Flags().StringVarP(&file, "file", "f", "", "compare with a policy as YAML or JSON, - for standard input")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		versions, err := parseVersions(args[1:], file)
		if err != nil {
			return err
		}
		p, _, err := api.Call[answer[policyAnswer]](cmd.Context(), c, api.Get(url.Values{"history": {"true"}}, "policies", args[0]))
		if err != nil {
			return err
		}
		var sides [2]map[string]string
		for i := range sides {
			if i == 1 && file != "" {
				sides[i], err = flattenFile(cmd.InOrStdin(), file)
			} else {
				sides[i], err = p.value.flattenVersion(versions[i])
			}
			if err != nil {
				return err
			}
		}
		return printDifferences(out, diffFields(sides[0], sides[1]))
	})
}

// versionInForce stands for the version in force, whichever that is.
const versionInForce = -1

func parseVersions(args []string, file string) (versions [2]int64, err error) {
	versions = [2]int64{versionInForce, versionInForce}
	switch {
	case len(args) == 0 && file == "":
		return versions, ui.Usagef("specify a version to compare with, or a file with -f")
	case len(args) == 2 && file != "":
		return versions, ui.Usagef("-f cannot be combined with two versions; remove -f or one version")
	}
	for i, arg := range args {
		if versions[i], err = strconv.ParseInt(arg, 10, 64); err != nil || versions[i] < 0 {
			return versions, ui.Usagef("%q is not a version", arg)
		}
	}
	return versions, nil
}

func (p *policyAnswer) flattenVersion(version int64) (map[string]string, error) {
	v := &p.Current
	if version != versionInForce && version != v.Version {
		i := slices.IndexFunc(p.History, func(v policyVersion) bool { return v.Version == version })
		if i < 0 {
			return nil, fmt.Errorf("policy %[1]s has no version %[2]d; "+
				"'anabranch policy history %[1]s' lists the stored versions", v.Name, version)
		}
		v = &p.History[i]
	}
	body, err := json.Marshal(map[string]any{"id": "diff", "source": "anabranch-cli", "type": policyType,
		"time": "2026-01-01T00:00:00Z", "name": v.Name, v.Name: v.Rules})
	if err != nil {
		return nil, err
	}
	return flattenPolicy(body)
}

func flattenFile(stdin io.Reader, file string) (map[string]string, error) {
	body, err := readPolicy(stdin, file, false)
	if err != nil {
		return nil, err
	}
	fields, err := flattenPolicy(body)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return fields, nil
}

// flattenPolicy returns the fields that are set, by path. Rules are keyed by name.
func flattenPolicy(body []byte) (map[string]string, error) {
	p, fault := decodePolicy(body)
	if fault != "" {
		return nil, fmt.Errorf("not a policy: %s", fault)
	}
	doc, err := wire.MarshalJSON(p)
	if err != nil {
		return nil, err
	}
	var policy map[string]any
	if err := json.Unmarshal(doc, &policy); err != nil {
		return nil, err
	}
	all, ok := policy[p.Name].(map[string]any)
	if !ok {
		return nil, fmt.Errorf("not a policy: %s is missing", p.Name)
	}
	fields := map[string]string{}
	flattenValue(fields, "", all)
	return fields, nil
}

func flattenValue(fields map[string]string, path string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			flattenValue(fields, strings.TrimPrefix(path+"."+name, "."), value)
		}
	case []any:
		var words []string
		for i, item := range v {
			if part, ok := item.(map[string]any); ok {
				flattenValue(fields, path+"["+takeName(part, i)+"]", part)
				continue
			}
			words = append(words, fmt.Sprint(item))
		}
		if len(words) > 0 {
			fields[path] = strings.Join(words, ", ")
		}
	case float64:
		fields[path] = strconv.FormatInt(int64(v), 10)
	case nil:
	default:
		if text := fmt.Sprint(v); text != "" {
			fields[path] = text
		}
	}
}

// nameFields are the fields that identify an element of a list.
var nameFields = []string{"rule", "cap", "tier", "strategy", "category", "channels", "repeated", "weeks", "type"}

// takeName removes an element's name and returns it, or its index if it has none.
func takeName(part map[string]any, index int) string {
	for _, field := range nameFields {
		if name, named := part[field]; named {
			delete(part, field)
			return fmt.Sprint(name)
		}
	}
	return strconv.Itoa(index)
}

// difference is one field that differs. A side that lacks the field is empty.
type difference struct {
	Field string `json:"field"`
	From  string `json:"from"`
	To    string `json:"to"`
}

// diffFields returns the differences, sorted by field.
func diffFields(from, to map[string]string) []difference {
	list := []difference{}
	for field, value := range from {
		if to[field] != value {
			list = append(list, difference{field, value, to[field]})
		}
	}
	for field, value := range to {
		if _, both := from[field]; !both {
			list = append(list, difference{Field: field, To: value})
		}
	}
	slices.SortFunc(list, func(a, b difference) int { return strings.Compare(a.Field, b.Field) })
	return list
}

func printDifferences(out *ui.Output, list []difference) error {
	return out.PrintValue(list, func(w *ui.Page) {
		if len(list) == 0 {
			w.Println("nothing differs")
			return
		}
		t := ui.NewTable("FIELD", "FROM", "TO")
		for _, d := range list {
			t.AddRow(d.Field, d.From, d.To)
		}
		w.PrintTable(t)
	})
}
