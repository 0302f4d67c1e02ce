package packing

import (
	"fmt"
	"testing"
)

func TestTopicIDsAreStoredAsDocumented(t *testing.T) {
	var writer, reader TopicIDs
	for _, c := range []struct{ id, want string }{{"", "01"}, {"0aff", "050aff"}, {"0aff", "050aff"}, {"0A", "043041"}, {"abc", "06616263"}} {
		packed := writer.Pack(c.id)
		r := NewReader(packed)
		if got, back := fmt.Sprintf("%x", packed), reader.Unpack(&r); got != c.want || back != c.id {
			t.Errorf("Pack(%q) = %s, which reads as %q; want %s", c.id, got, back, c.want)
		}
	}
}
