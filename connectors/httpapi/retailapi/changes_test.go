package retailapi

import "testing"

func TestAddMember(t *testing.T) {
	const envelope = `{"specversion":"1.0", "data": `
	for _, c := range [][2]string{
		{` {"a": 1}`, ` {"order":"7","a": 1}`},
		{`{ }`, `{"order":"7" }`},
		{`{"data":{}}`, `{"order":"7","data":{}}`},
		{envelope + `{"a":1}}`, envelope + `{"order":"7","a":1}}`},
	} {
		if got := addMember([]byte(c[0]), "order", "7"); string(got) != c[1] {
			t.Errorf("addMember(%s) = %s; want %s", c[0], got, c[1])
		}
	}
	for _, body := range []string{`{"order":"8"}`, envelope + `{"order":"8"}}`, envelope + `null}`, `[{}]`, `null`} {
		if got := addMember([]byte(body), "order", "7"); string(got) != body {
			t.Errorf("addMember(%s) = %s; want it unchanged", body, got)
		}
	}
}
