package wire

import (
	"slices"
	"strings"
	"testing"
)

func TestStandIns(t *testing.T) {
	d := newDecoder(t)
	for _, tt := range []struct {
		typ, values string
		want        bool
	}{
		{"email", "deleted@site.invalid|Ann <a1@X.INVALID.>|Invalid Request|[hidden]|已隐藏|j*n1@example.org", true},
		{"email", "no-reply-buyer@shop.example|Do_Not_Reply@shop.example|redacted@shop.example|na@na.com", true},
		{"email", "ann@example.org|na@example.org|ann@invalid.example|kqxxxv@marketplace.example|5e884898da28", false},
		{"email", "noreply+8f3a@shop.example|ann@users.noreply.example|**Ann** <ann@example.org>", false},
		{"phone", "4*****1234|138••••8000|(314) XXX-0100|+1 000-000-0000|9999999999|123-456-7890|Invalid Request", true},
		{"phone", "+1 314 555 0100 x12|13800138000*12|13888888888|+4915123456789|１３８００１３８０００", false},
		{"payment_token", "************1111|XXXX-XXXX-XXXX-4242", true},
		{"payment_token", "tok_xxxx1|4242", false},
		{"payment_token", "411111******1111|4111 11XX XXXX 1111", true},
		{"phone", "314•555•0100|(0xx11) 98765-4321|a7Bc7dE7fg7Hi7jK7lm7nQ==", false},
		{"email", "lenore.plymale@example.org|taro...yamada@example.org", false},
		{"cookie", "q83vEjRWeJCrze8SNFZ4kA**", false},
		{"account", "t**1|Deleted User", true},
		{"account", "hidden|Ann Lee|1111111111", false},
		{"phone", "+49|+1|-1|+44 0|X|test|unlisted|ending in 1234|尾号1234|138××××8000|138????8000|138....8000", true},
		{"phone", "+33 0 00 00 00 00|+34 000 000 000|+34 999 999 999|0034 999999999|+65 0000 0000", true},
		{"phone", "1234567|12345678|9876543210|+49 1234567|+1 555 555 5555|+86 000 0000 0000", true},
		{"phone", "p1|p|ann|1|49|phone-of-bob|234 5678|8765 4321|+1 234 567 8901|+91 99999 99998", false},
		{"phone", "+86 138 8888 8888|+1 800 FLOWERS|Tel. 030 123400|???+1 314 555 0100|+1 314 555 0100 x1111111", false},
		{"email", "n/a@n/a.com|null@shop.com|guest@shop.com|declined@shop.com|refused@shop.com|@gmail.com|x|test", true},
		{"email", "notavailable@shop.com|not.available@shop.com|deleted-user@shop.com|test@example.com", true},
		{"email", "no_email@no_email.com|no-e-mail@shop.com|shop.no-reply@shop.com|orders-noreply@shop.com", true},
		{"email", "bruno.reply@x.com|n.one@corp.example|dum.my@x.com|ann.guest@x.com|nobody@x.org|ann|e1", false},
		{"email", "withheld@shop.com|gdpr-deleted@shop.com|invalid@invalid.com|hidden@hidden.com|nobody@example.com", true},
		{"phone", "1234|12345|999999", true},
		{"phone", "4711|123|p1234|1234a", false},
		{"device", "FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF|{ffffffffffffffffffffffffffffffff}|9774D56D682E549C|02:00:00:00:00:00", true},
		{"account", "-1|{{user_id}}|{{ dlv.id2 }}|${userId}|{user_id}|[Filtered]|XXXXXXXX", true},
		{"account", "1|-12|x|xxx|test|filtered|xXx_ann|{e621e1f8-c36c-495a-93fc-0c247a3e6e5f}", false},
		{"account", "not_logged_in|logged-out|Anonymous User|guest_user|Walk-in Customer", true},
		{"account", "guest_user_17|walkin|cash", false},
		{"loyalty", "9999999999|9999 9999 9999|no card", true},
		{"loyalty", "9999|999-9999|9999999998|8888888888", false},
		{"payment_token", "cash|CASH", true},
		{"email", "walkin@store.example|walk-in@store.example|keine@email.de|sinemail@tienda.example", true},
		{"email", "walkin@corp.example", false},
		{"phone", "*1234|+1 (999) 999-9999 ext. 0", true},
		{"phone", "*31#3145550100|+1 314 555 0100 ext. 0|+1 (999) 999-9999 ext. 48213", false},
	} {
		for value := range strings.SplitSeq(tt.values, "|") {
			named := listNamed(decodeNamed(t, d, grant, "cookie", "c1", tt.typ, value)[0])
			if got := len(named) == 1; got != tt.want {
				t.Errorf("%s %q is dropped: %t; want %t", tt.typ, value, got, tt.want)
			}
		}
	}
}

func TestRealIdentifiersAreJudgedWithoutAllocations(t *testing.T) {
	for typ, value := range map[string]string{"phone": "+1 314-555-0100", "email": "ann.lee@example.org",
		"account": "u-17", "cookie": lowerUUID} {
		if n := testing.AllocsPerRun(10, func() { isStandIn(typ, value) }); n != 0 {
			t.Errorf("%s %q takes %v allocations; want none", typ, value, n)
		}
	}
}

func TestStoredStandInCanBeErasedAndSplit(t *testing.T) {
	const value = "deleted@site.invalid"
	d := newDecoder(t)
	reaches := func(fields string, others ...string) bool {
		events := decodeNamed(t, d, fields, append(others, "email", value)...)
		return slices.Contains(listNamed(events...), hashOf(d, "email", value))
	}
	if !reaches(erasure) || !reaches(withdrawal) || !reaches(split, "account", "ann") {
		t.Error("its own erasure, withdrawal or split does not reach it")
	}
	if reaches(erasure, "account", "ann") {
		t.Error("Ann's erasure reaches it")
	}
}
