package stored

import (
	"encoding/json"
	"errors"
	"hash/crc32"
	"strings"
	"testing"
)

type fruit struct {
	Format int    `json:"format"`
	Name   string `json:"name"`
	Trees  []tree `json:"trees"`
}

type tree struct {
	Height int `json:"height"`
}

func sum(o Object) (any, error) {
	return crc32.ChecksumIEEE(o.WithoutMember("sum").MarshalCompact()), nil
}

// v2 is how this build writes, whose first release called the name a label.
var v2 = Format{VersionMember: "format", Version: 2, First: 1, ChecksumMember: "sum", Sum: sum, Rewritten: true, Migrations: map[int]Migration{
	1: func(o Object) (Object, error) {
		label := o.Get("label")
		if label == nil {
			return nil, errors.New("it has no label")
		}
		return o.WithoutMember("label").WithMember("name", label), nil
	},
}}

func write(t *testing.T, f Format, v any) []byte {
	t.Helper()
	o, err := f.Write(v, nil)
	if err != nil {
		t.Fatal(err)
	}
	return o.MarshalIndent()
}

func TestOldVersionsAreBroughtUp(t *testing.T) {
	v1 := Format{VersionMember: "format", Version: 1, First: 1, ChecksumMember: "sum", Sum: sum}
	old := write(t, v1, map[string]any{"format": 1, "label": "apple", "trees": []tree{{3}}})
	var got fruit
	if _, err := v2.Read(old, &got); err != nil || got.Name != "apple" || got.Trees[0].Height != 3 {
		t.Errorf("Read = %+v, %v; want the apple", got, err)
	}
	if _, err := v2.Read(write(t, v1, map[string]any{"format": 1}), &got); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "upgrade version 1 to 2: it has no label") {
		t.Errorf("Read without a label = %v; want it refused as damaged", err)
	}
}

// What a later build has added stays in the file, under a checksum that is right.
func TestUnknownMembersAreKept(t *testing.T) {
	type later struct {
		fruit
		Colour map[string]int `json:"colour"`
		Seeds  *int           `json:"seeds"`
	}
	text := write(t, v2, later{fruit: fruit{Format: 2, Name: "a <b>"}, Colour: map[string]int{"red": 1}})
	var mine fruit
	unknown, err := v2.Read(text, &mine)
	if err != nil || len(unknown) != 2 {
		t.Fatalf("Read = %v, %v; want two members that are not known", unknown, err)
	}
	mine.Name = "pear"
	o, err := v2.Write(mine, unknown)
	if err != nil {
		t.Fatal(err)
	}
	var back later
	if _, err := v2.Read(o.MarshalIndent(), &back); err != nil || back.Colour["red"] != 1 || back.Name != "pear" {
		t.Errorf("the later build reads %+v, %v; want its colour, and the new name", back, err)
	}
}

func TestWhatCannotBeReadIsNamed(t *testing.T) {
	good := string(write(t, v2, fruit{Format: 2, Name: "apple", Trees: []tree{{3}}}))
	type tall struct {
		Height, Width int
	}
	for name, tt := range map[string]struct {
		text, want string
		is         error
	}{
		"a later version":        {string(write(t, v2, fruit{Format: 3})), "format 3, but this build supports up to 2: use the build that wrote it", ErrNewer},
		"a member inside others": {string(write(t, v2, map[string]any{"format": 2, "trees": []tall{{3, 4}}})), `a field "Width" that this build does not know`, ErrNewer},
		"a change":               {strings.Replace(good, "apple", "apply", 1), "checksum", ErrDamaged},
		"no checksum":            {`{"format": 2}`, "checksum", ErrDamaged},
		"half of it":             {good[:len(good)/2], "", ErrDamaged},
		"two of them":            {good + good, "follows the JSON object", ErrDamaged},
		"a member twice":         {`{"format": 2, "format": 1}`, "appears twice", ErrDamaged},
		"another type":           {`[1]`, "not a JSON object", ErrDamaged},
		"a version in words":     {`{"format": "two"}`, "format is", ErrDamaged},
	} {
		t.Run(name, func(t *testing.T) {
			var got fruit
			_, err := v2.Read([]byte(tt.text), &got)
			if !errors.Is(err, tt.is) || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("Read = %v; want %v with %q", err, tt.is, tt.want)
			}
		})
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(`{"format":2,"name":"a","sum":1}`))
	f.Add([]byte(`{"a":{"b":[1,2,{}]}, "c" : null}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		o, err := ParseObject(text)
		if err != nil {
			return
		}
		again, err := ParseObject(o.MarshalIndent())
		if err != nil || string(again.MarshalCompact()) != string(o.MarshalCompact()) {
			t.Errorf("Parse(%q) = %s; written and read again %s, %v", text, o.MarshalCompact(), again.MarshalCompact(), err)
		}
		if !json.Valid(o.MarshalCompact()) {
			t.Errorf("%q became %q, which is no JSON", text, o.MarshalCompact())
		}
	})
}
