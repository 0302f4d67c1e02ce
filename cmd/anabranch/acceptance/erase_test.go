package acceptance

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/pebblestate"
	"anabranch.dev/topology/retail"
)

// person is somebody by all that identifies him, and does something of every kind.
type person struct {
	identifiers map[string]string // by type
	at          time.Time
	name        string // begins the ids of his events
}

func (p *person) events() (list []string) {
	say := func(typ, format string, args ...any) {
		list = append(list, fmt.Sprintf(`{"id":"%s-%d","source":"test","type":%q,"time":%q,%s}`, p.name, len(list), typ,
			p.at.Add(time.Duration(len(list))*time.Second).Format(time.RFC3339), fmt.Sprintf(format, args...)))
	}
	who := func(types ...string) string {
		var ids []string
		for _, typ := range types {
			ids = append(ids, fmt.Sprintf(`{"type":%q,"value":%q}`, typ, p.identifiers[typ]))
		}
		return "[" + strings.Join(ids, ",") + "]"
	}
	say("identity.linked", `"identifiers":%s,"authenticated":true,"rule":"login"`, who("phone", "cookie"))
	say("identity.linked", `"identifiers":%s,"authenticated":true,"rule":"login"`, who("phone", "device"))
	say("identity.linked", `"identifiers":%s,"authenticated":true,"rule":"login"`, who("email", "phone"))
	say("consent.changed", `"identifiers":%s,"purpose":"marketing","medium":"push","granted":true`, who("phone"))
	say("product.viewed", `"session":%q,"customer":%s,"channel":"own_online","sku":"glasses-7"`, p.identifiers["session"], who("cookie"))
	say("cart.added", `"session":%q,"customer":%s,"channel":"own_online","sku":"glasses-7","quantity":1`, p.identifiers["session"], who("cookie"))
	say("beacon.ping", `"device":%q,"beacon":{"uuid":"f7826da6-4fa2-4e98-8024-bc5b71e0893e","major":1,"minor":7},"rssi_dbm":-60`, p.identifiers["device"])
	say("service.contacted", `"customer":%s,"medium":"phone","kind":"exchange","case":"K-%s"`, who("phone"), p.name)
	say("staff.assisted", `"customer":%s,"staff":"s-204","channel":"own_store","location":"riverside","kind":"fitting"`, who("email"))
	say("order.placed", `"order":"O-%s","channel":"own_online","currency":"CNY","customer":%s,"lines":[{"line":1,"sku":"glasses-7","quantity":1,"unit_price":"899.00"}]`, p.name, who("phone", "cookie"))
	say("code.scanned", `"customer":%s,"code":"door","channel":"own_store","location":"riverside"`, who("device"))
	say("sale.completed", `"receipt":"R-%s","channel":"own_store","location":"riverside","currency":"CNY","customer":%s,"payment_token":%q,"lines":[{"line":1,"sku":"glasses-7","quantity":1,"unit_price":"899.00"}]`,
		p.name, who("email"), p.identifiers["payment_token"])
	say("identity.described", `"identifiers":%s,"fields":[{"field":"surname","text":%q},{"field":"born","text":"1990-02-11"}]`, who("phone"), surname)
	return list
}

// surname is everybody's.
const surname = "Zweigeltheimer"

// names are his identifiers as they are given and, by type, their pseudonyms.
func (p *person) names(t *testing.T, pseudonymiser *wire.Pseudonymiser) (raw []string, pseudonyms map[string]string) {
	t.Helper()
	pseudonyms = map[string]string{}
	for typ, value := range p.identifiers {
		pseudonym, ok := pseudonymiser.Pseudonym(typ, value)
		if !ok {
			t.Fatalf("no pseudonym of %s", value)
		}
		raw, pseudonyms[typ] = append(raw, value), pseudonym
		pseudonyms["customer named after his "+typ] = identity.CustomerID(typ+":"+pseudonym, 0)
	}
	return raw, pseudonyms
}

// createKeyFile returns the file of a new key, and what makes pseudonyms with that key.
func createKeyFile(t *testing.T) (string, *wire.Pseudonymiser) {
	t.Helper()
	keyFile := filepath.Join(t.TempDir(), "key")
	key, err := wire.CreateKey(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	pseudonymiser, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	return keyFile, pseudonymiser
}

// Whoever is erased stands in no file of any node afterwards, but as the key of what
// says that he was; what comes late does not bring him back. Nobody's identifier stands
// anywhere as it was given.
func TestErasureReachesEveryByte(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // three processes
	keyFile, pseudonymiser := createKeyFile(t)
	broker := startOwnKafka(t)
	f := startFleet(t, broker.address(), keyFile, ", groups: 2", nil)
	at := time.Now().Add(-time.Hour).UTC()
	gone := &person{name: "gone", at: at, identifiers: map[string]string{"phone": "+8613800138000", "email": "gone@example.org", "cookie": "ck-gone-5512", "device": "dv-gone-9913", "session": "sn-gone-7711", "payment_token": "pt-gone-3317"}}
	stays := &person{name: "stays", at: at, identifiers: map[string]string{"phone": "+8613900139000", "email": "stays@example.org", "cookie": "ck-stays-5512", "device": "dv-stays-9913", "session": "sn-stays-7711", "payment_token": "pt-stays-3317"}}
	for _, e := range slices.Concat(gone.events(), stays.events()) {
		f.nodes[0].Submit(e)
	}
	raw, pseudonyms := gone.names(t, pseudonymiser)
	more, others := stays.names(t, pseudonymiser)
	raw = append(append(raw, more...), surname)
	before := f.holding(slices.Collect(maps.Values(pseudonyms)))
	if len(before) == 0 {
		t.Fatal("nothing names him before he is erased: the test sees nothing")
	}
	f.nodes[1].Submit(fmt.Sprintf(`{"id":"erase-1","source":"test","type":"subject.erased","time":%q,"identifiers":[{"type":"phone","value":%q}]}`,
		time.Now().UTC().Format(time.RFC3339), gone.identifiers["phone"]))
	late := *gone
	late.name = "late"
	for _, e := range slices.Concat(gone.events(), late.events()) {
		f.nodes[2].Submit(e)
	}
	f.finishErasures()
	f.holdsOnlyTombstones(pseudonyms)
	if files := f.holding(raw); len(files) > 0 {
		t.Errorf("identifiers stand as they were given in %v", files)
	}
	if files := f.holding([]string{others["phone"]}); len(files) == 0 {
		t.Error("the other person is gone too")
	}
	for _, names := range []map[string]string{pseudonyms, others} {
		for typ := range gone.identifiers {
			raw = append(raw, names[typ])
		}
	}
	newTail(t, broker.address(), func(topic string, r *connectors.RawRecord) {
		for _, name := range raw {
			if bytes.Contains(r.Key, []byte(name)) || bytes.Contains(r.Value, []byte(name)) {
				t.Errorf("%s: an identifier as it was given, or its pseudonym: %s", topic, r.Value)
			}
		}
	}, outputs(t)...).toEnd()
}

// A cluster where nothing else happens finishes erasures all the same.
func TestErasureInSilence(t *testing.T) {
	t.Parallel()
	d := process.StartDev(t, "--no-sample", "--data", t.TempDir())
	if code, out := d.RunCommand("erase", "phone:+8613800138000"); code != 0 || !strings.Contains(out, "done") {
		t.Errorf("erase: exit code %d, %s; want it done", code, out)
	}
}

// outputs are the names of all topics that are written to.
func outputs(t *testing.T) (topics []string) {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, topic := range plan.Topics {
		if !topic.Input {
			topics = append(topics, retail.DefaultTopics()[topic.Alias])
		}
	}
	return topics
}

// finishErasures has all replicas sweep their files, and waits for it.
func (f *fleet) finishErasures() {
	f.t.Helper()
	var answer struct {
		Done     bool
		Replicas []map[string]any
	}
	process.WaitUntil(f.t, long, "files swept", func() bool {
		resp, err := http.Post("http://"+f.nodes[0].HTTP+"/v1/erasures", "application/json", nil)
		if err != nil {
			f.t.Fatal(err)
		}
		err = errors.Join(json.NewDecoder(resp.Body).Decode(&answer), resp.Body.Close())
		return err == nil && answer.Done && !slices.ContainsFunc(answer.Replicas, func(r map[string]any) bool { return r["entry"] == nil })
	})
}

// holding lists the files of all nodes that hold one of some texts.
func (f *fleet) holding(texts []string) (files []string) {
	f.t.Helper()
	err := filepath.WalkDir(f.dir, func(path string, e fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // nodes are at work
		}
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		for _, text := range texts {
			if bytes.Contains(b, []byte(text)) {
				files = append(files, strings.TrimPrefix(path, f.dir))
				break
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	if err != nil {
		f.t.Fatal(err)
	}
	return files
}

// tombstones are the tables that may have rows under the key of an identifier, or the id
// of a customer, that was erased: that it was, and which events have come to it.
var tombstones = []string{"identifier/place", "visit/erasures", "trail/erasures", "visit/absences", "trail/absences",
	"action/heads", "directory/entries", "!cell/seen", "!cell/register", "!cell/cell"}

// expiring are tables that name them under other keys until their rows expire: to which
// customer's id an alert went.
var expiring = []string{"alert/owners", "!decision/decision", "!decision/block"}

// holdsOnlyTombstones looks for names in all files, then stops the nodes and looks for
// them in their rows.
func (f *fleet) holdsOnlyTombstones(names map[string]string) {
	f.t.Helper()
	f.checkOnlyStateHolds(slices.Collect(maps.Values(names)))
	f.stop()
	for i := range f.nodes {
		f.eachEncodedRow(i, func(id state.CellID, table *state.Table, row string, value state.Visitable, encoded []byte) {
			for what, name := range names {
				inKey, inRow := strings.Contains(id.Key, name), strings.Contains(row, name) || bytes.Contains(encoded, []byte(name))
				switch at := table.String(); {
				case !inKey && !inRow, inKey && !inRow && slices.Contains(tombstones, at), slices.Contains(expiring, at):
				case at == "!timer/due": // of the tombstones
				default:
					f.t.Errorf("n%d: his %s stands in %s at %q: %q %+v", i+1, what, at, id.Key, row, value)
				}
			}
		})
	}
}

// checkOnlyStateHolds fails for each file with one of the names, except those of the state, which is judged by its rows.
// A follower may need a snapshot once its leader has swept the log. It verifies that state through hard links in check.
func (f *fleet) checkOnlyStateHolds(names []string) {
	f.t.Helper()
	for _, file := range f.holding(names) {
		if !strings.Contains(file, "/state/") && !strings.Contains(file, ".partial/check/") {
			f.t.Errorf("the person is in %s", file)
		}
	}
}

// eachEncodedRow reads the rows that a stopped node has left of both groups, each with the bytes of its value.
func (f *fleet) eachEncodedRow(node int, fn func(id state.CellID, table *state.Table, row string, value state.Visitable, encoded []byte)) {
	f.t.Helper()
	for group := range 2 {
		f.eachRow(node, group, func(id state.CellID, table *state.Table, row string, value state.Visitable) {
			encoded, err := codec.New().Append(nil, core.Level, value)
			if err != nil {
				f.t.Fatal(err)
			}
			fn(id, table, row, value, encoded)
		})
	}
}

// eachRow reads the state that a stopped node has left of a group.
func (f *fleet) eachRow(node, group int, fn func(id state.CellID, table *state.Table, row string, value state.Visitable)) {
	f.t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		f.t.Fatal(err)
	}
	o := pebblestate.Options{Dir: filepath.Join(f.data(node), "node", fmt.Sprint("group-", group), "state"), Tables: core.Tables(plan), Codec: codec.New()}
	err = withStore(f.t.Context(), o, func(r state.Reader) error {
		for shard := range 256 + 2 {
			err := r.Rows(state.Shard(shard), func(id state.CellID, table *state.Table, row string, value state.Visitable) bool {
				fn(id, table, row, value)
				return true
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		f.t.Fatal(err)
	}
}
