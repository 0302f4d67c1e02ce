package retailapi_test

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// spelledCode is one object in every notation. It is encoded here, apart from the parser.
type spelledCode struct {
	key       string
	base64    string
	notations []string
}

// drawCode returns an SGTIN-96 or an SSCC-96 with any partition and an item's filter value.
func drawCode(r *rand.Rand, pallet bool) spelledCode {
	drawDigits := func(n int) string { return fmt.Sprintf("%019d", r.Uint64N(1e19))[19-n:] }
	partition, filter := r.IntN(7), []int{0, 1, 3, 5}[r.IntN(4)]
	prefix, prefixBits := fmt.Sprint(1+r.IntN(9))+drawDigits(11-partition), []uint{40, 37, 34, 30, 27, 24, 20}[partition]
	kind, header, reference, referenceBits, serial, serialBits := "sgtin", 0x30, drawDigits(1+partition), 44-prefixBits, fmt.Sprint(r.Uint64N(1<<r.IntN(39))), uint(38)
	if pallet {
		kind, header, reference, referenceBits, serial, serialBits = "sscc", 0x31, drawDigits(5+partition), 58-prefixBits, "0", 24
	}
	bits := big.NewInt(int64(header<<6 | filter<<3 | partition))
	for i, part := range []string{prefix, reference, serial} {
		n, _ := new(big.Int).SetString(part, 10)
		bits.Lsh(bits, []uint{prefixBits, referenceBits, serialBits}[i]).Or(bits, n)
	}
	memory, id := bits.Bytes(), event.AppendCheckDigit(reference[:1]+prefix+reference[1:])
	digits, parts := fmt.Sprintf("%X", memory), prefix+"."+reference
	c := spelledCode{key: "(00)" + id, base64: base64.URLEncoding.EncodeToString(memory),
		notations: []string{"00" + id, "]C100" + id, "https://id.gs1.org/00/" + id}}
	if !pallet {
		lot := fmt.Sprint("L", r.IntN(1000))
		c.key, parts = "(01)"+id+"(21)"+serial, parts+"."+serial
		c.notations = []string{c.key + "(17)270101(10)" + lot, "(01)" + id + "(10)" + lot + "(21)" + serial, "01" + id + "21" + serial,
			"01" + id + "1727010121" + serial, "]d201" + id + "10" + lot + "\x1d21" + serial, "01" + id + "21" + serial + "\x1d10" + lot,
			"https://id.gs1.org/01/" + id + "/21/" + serial, "https://example.com/p/01/" + id + "/10/" + lot + "/21/" + serial + "?17=270101"}
	}
	c.notations = append(c.notations, c.key, digits, hex.EncodeToString(memory), "0x"+digits, fmt.Sprintf("% X", memory), "3000"+digits,
		fmt.Sprintf("%04X3400%s0000", computeCRC(append([]byte{0x34, 0}, memory...)), digits), c.base64, base64.StdEncoding.EncodeToString(memory),
		"urn:epc:id:"+kind+":"+parts, fmt.Sprintf("urn:epc:tag:%s-96:%d.%s", kind, filter, parts), "urn:epc:raw:96.x"+digits, "urn:epc:raw:96."+bits.String())
	return c
}

// computeCRC returns the first word of a tag's memory bank.
func computeCRC(data []byte) uint16 {
	crc := uint16(0xFFFF)
	for i := range 8 * len(data) {
		crc = crc<<1 ^ (crc>>15^uint16(data[i/8]>>(7-i%8)&1))*0x1021
	}
	return ^crc
}

// doors sends requests to the real operators, each a minute after the last.
type doors struct {
	t    *testing.T
	h    http.Handler
	rig  *operatortest.Rig
	sent int
}

func openDoors(t *testing.T) *doors {
	rig, err := operatortest.NewRig(newPlan(t), state.TimeOf(time.Now().Add(-24*time.Hour).Truncate(time.Second)))
	if err != nil {
		t.Fatal(err)
	}
	return &doors{t: t, rig: rig, h: newHandler(t, nil, func(c *httpapi.Config) { c.Cluster = &repository{rig: rig} })}
}

// post fills in the request's number, its time and a code.
func (d *doors) post(path, body, code string) {
	d.t.Helper()
	d.sent++
	quoted, _ := json.Marshal(code)
	body = strings.NewReplacer("CODE", string(quoted), "NUMBER", fmt.Sprint(d.sent), "NOW", d.rig.Now().String()).Replace(body)
	if w := call(d.t, d.h, "POST", path, body); w.Code/100 != 2 || strings.Contains(w.Body.String(), `"success":false`) {
		d.t.Fatalf("POST %s %s = %d %s", path, body, w.Code, w.Body)
	}
	if _, err := d.rig.Step(state.Minute); err != nil {
		d.t.Fatal(err)
	}
}

func (d *doors) send(eventType, fields, code string) {
	d.t.Helper()
	d.post("/v1/events", `{"id":"NUMBER","time":"NOW","type":"`+eventType+`",`+fields+`}`, code)
}

func (d *doors) check(what, path string, wants ...string) {
	d.t.Helper()
	got := call(d.t, d.h, "GET", path, "").Body.String()
	for _, want := range wants {
		if !strings.Contains(got, want) {
			d.t.Fatalf("after %s, GET %s = %s; want %s", what, path, got, want)
		}
	}
}

func TestOneCodeThroughEveryDoor(t *testing.T) {
	tier.Require(t, tier.CI)
	for seed := range uint64(24) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			d := openDoors(t)
			r := rand.New(rand.NewPCG(seed, 35))
			code := drawCode(r, seed%4 == 3)
			for i, notation := range code.notations {
				d.tryDoors(code, notation, code.notations[r.IntN(len(code.notations))], i)
			}
			all, _ := json.Marshal(code.notations)
			d.send("tags.read", `"reader":"hand","session":"c","reads":`+string(all), "")
			d.check("a count", "/v1/counts/c", `"tags":1,`)
		})
	}
}

// tryDoors changes the object through each door in one notation, and looks for the change in another.
func (d *doors) tryDoors(code spelledCode, notation, asked string, earlier int) {
	checkTag := func(door, want string) {
		d.t.Helper()
		d.check(fmt.Sprintf("%s with %q", door, notation), "/v1/tags/-?key="+url.QueryEscape(asked), `"epc":"`+code.key+`"`, want)
	}
	sku := fmt.Sprint("sku-", earlier)
	d.send("tag", `"epc":CODE,"sku":"`+sku+`"`, notation)
	checkTag("a fact", `"sku":"`+sku+`"`)
	for _, read := range [][3]string{
		{"tag.read", `"epc":CODE,"antenna":1`, notation},
		{"tags.read", `"reads":[CODE]`, notation},
		{"tags.read", `"data":{"idHex":CODE}`, notation},
		{"tags.read", `"tagInventoryEvent":{"epc":CODE}`, code.base64},
	} {
		place := fmt.Sprint("place-", d.sent)
		d.send("reader", `"reader":"`+place+`","antenna":1,"location":"`+place+`","zone":"wall"`, "")
		d.send(read[0], `"reader":"`+place+`",`+read[1], read[2])
		checkTag(read[1], `"location":"`+place+`"`)
	}
	lines := `"channel":"own_store","location":"shop","currency":"EUR",
		"lines":[{"line":1,"sku":"` + sku + `","quantity":1,"unit_price":"9","epcs":[CODE]}]`
	d.send("sale.completed", `"receipt":"NUMBER",`+lines, notation)
	checkTag("a sale", `"sold":true`)
	d.send("return.received", `"document":"NUMBER",`+lines, notation)
	checkTag("a return", `"sold":false`)

	d.post("/v1/epcis/capture", makeEPCISDocument(`{"type":"ObjectEvent","eventID":"urn:x:NUMBER","eventTime":"NOW",
		"eventTimeZoneOffset":"+00:00","action":"OBSERVE","epcList":[CODE]}`), notation)
	if ids := listEventIDs(d.t, d.h, "/v1/epcis/events?MATCH_epc="+url.QueryEscape(asked)); len(ids) != earlier+1 {
		d.t.Fatalf("after a capture of %q, MATCH_epc=%q = %v; want %d events", notation, asked, ids, earlier+1)
	}
}

func TestProductCodeInSaleCoversAnyTag(t *testing.T) {
	for _, code := range []string{"9521234000013", "]E09521234000013", "0109521234000013172701011017", "urn:epc:class:lgtin:9521234.000001.L1"} {
		d := openDoors(t)
		d.send("product", `"sku":"shirt","gtin":"09521234000013"`, "")
		d.send("reader", `"reader":"gate","antenna":1,"location":"shop","role":"exit"`, "")
		d.send("sale.completed", `"receipt":"1","channel":"own_store","location":"shop","currency":"EUR",
			"lines":[{"line":1,"sku":"shirt","quantity":1,"unit_price":"9","epcs":[CODE]}]`, code)
		d.send("tags.read", `"reader":"gate","reads":["30364521480000400000004D"]`, "")
		d.check("a sale of "+code, "/v1/tags/30364521480000400000004D", `"sold":true`)
	}
}

func TestTagUnderFormerKeyStaysReachable(t *testing.T) {
	d := openDoors(t)
	for _, stored := range []string{"MRQLE_QAAAABAAAA", "3000303645214800004000000007", "01095212340000132177"} {
		if _, err := d.rig.Tell("tag", &event.TagDescribed{EPC: stored, SKU: "mug"}, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		d.check("an earlier release's fact", "/v1/tags/"+stored, `"epc":"`+stored+`"`, `"sku":"mug"`)
	}
}
