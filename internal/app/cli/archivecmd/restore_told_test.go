package archivecmd

import "testing"

func TestListedRecordsHaveNoRecipients(t *testing.T) {
	for record, want := range map[string]string{
		`{"number":9007199254740993,"recipients":[{"type":"email","value":"ann@example.org"}]}`: `{"number":9007199254740993}`,

		`{"message":"recipients"}`:   `{"message":"recipients"}`,
		`{"order":"A1","attempt":1}`: `{"order":"A1","attempt":1}`,
	} {
		if got, err := dropRecipients([]byte(record)); err != nil || string(got) != want {
			t.Errorf("dropRecipients(%s) = %s, %v; want %s", record, got, err, want)
		}
	}
	if got, err := dropRecipients(nil); got != nil || err != nil {
		t.Errorf("dropRecipients(nil) = %q, %v; want nil, as for a tombstone", got, err)
	}
}
