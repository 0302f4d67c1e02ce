package epc_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/operators/rfid/epc"
)

func TestIdentify(t *testing.T) {
	const gtin, key = "80614141123458", "(01)80614141123458(21)6789"
	for code, want := range map[string]epc.Identity{
		"3034257BF7194E4000001A85": {Key: key, GTIN: gtin},
		key:                        {Key: key, GTIN: gtin},
		"3054257BF7194E4000001A85": {Key: key, Container: true},
		"3174257BF4499602D2000000": {Key: "(00)106141412345678908", Container: true},
		"3474257BF40000000000162E": {Key: "(8004)06141415678"},
		"e28011606000020000000001": {Key: "E28011606000020000000001"},
		"3034257BF7194E4000001A8x": {Key: "3034257BF7194E4000001A8x"},
	} {
		if got := epc.Identify(code); got != want {
			t.Errorf("Identify(%s) = %+v; want %+v", code, got, want)
		}
	}
}

func TestShortcutAgreesWithParse(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		code := fmt.Sprintf("30%06x%016x", r.Uint32N(1<<22), r.Uint64()) // filter 0 or 1
		want := epc.Identity{Key: strings.ToUpper(code)}
		if c, err := epc.Parse(code); err == nil {
			want = epc.Identity{Key: c.Key(), GTIN: c.GTIN()}
		}
		if got := epc.Identify(code); got != want {
			t.Fatalf("Identify(%s) = %+v; want %+v", code, got, want)
		}
	}
}

func TestURIShortcutAgreesWithParse(t *testing.T) {
	r, valid := rand.New(rand.NewPCG(1, 2)), 0
	draw := func(n int) string {
		text := make([]byte, max(0, n))
		for i := range text {
			if text[i] = '0' + byte(r.IntN(10)); r.IntN(60) == 0 {
				text[i] = ".A/%"[r.IntN(4)]
			}
		}
		return string(text)
	}
	for range 20_000 {
		prefix := 4 + r.IntN(11)
		code := "urn:epc:id:sgtin:" + draw(prefix) + "." + draw(13-prefix+r.IntN(5)/4-r.IntN(5)/4) + "." + draw(r.IntN(23))
		var want epc.Identity
		if c, err := epc.ParseLegacy(code); err == nil {
			want = epc.Identity{Key: c.Key(), GTIN: c.GTIN()}
			valid++
		}
		if got, _ := epc.IdentifyLegacy(code); got != want {
			t.Fatalf("IdentifyLegacy(%s) = %+v; want %+v", code, got, want)
		}
	}
	if valid < 2000 {
		t.Errorf("only %d codes were valid", valid)
	}
}

func TestEncodeSGTIN96(t *testing.T) {
	if got, err := epc.EncodeSGTIN96("80614141123458", 6789); err != nil || got != "3034257BF7194E4000001A85" {
		t.Errorf("EncodeSGTIN96 = %s, %v", got, err)
	}
	for gtin, serial := range map[string]uint64{"80614141123458": 1 << 38, "80614141123459": 1, "": 1} {
		if got, err := epc.EncodeSGTIN96(gtin, serial); err == nil {
			t.Errorf("EncodeSGTIN96(%q, %d) = %s; want an error", gtin, serial, got)
		}
	}
}

func BenchmarkIdentify(b *testing.B) {
	for b.Loop() {
		epc.Identify("3034257BF7194E40075BCD15")
	}
}
