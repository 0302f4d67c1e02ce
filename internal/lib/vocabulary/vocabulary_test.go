package vocabulary

import "testing"

func TestFind(t *testing.T) {
	words := []string{"own_store", "email", "a-b", "ab"}
	for value, want := range map[string]string{
		"Own Store": "own_store", "OwnStore": "own_store", " E-Mail\u00a0": "email", "E\u2011MAIL": "email", "ab": "ab",
		"": "", "-": "", "own": "", "emails": "", "\xff": "",
	} {
		got, found := Find(words, value)
		if found != (want != "") || found && (got != want || Fold(got) != Fold(value)) {
			t.Errorf("Find(%q) = %q, %t; want %q", value, got, found, want)
		}
	}
}
