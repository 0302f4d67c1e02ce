package hold

import (
	"cmp"
	"strings"

	"anabranch.dev/operators"
)

// shortClaimLevel is the feature level from which a claim's row leaves out its order, which is in the
// row's key, and the usual state.
const shortClaimLevel = 6

// ExpandClaim returns the claim that a row of a book stands for.
func ExpandClaim(key string, row *Claim) Claim {
	claim := *row
	if claim.State = cmp.Or(claim.State, Decided); claim.Order == "" {
		claim.Order, _, _ = strings.Cut(key, "\x00")
	}
	return claim
}

func (b *Book) readClaim(r operators.Reader, key string) (claim Claim, open bool) {
	if row := b.claims.Stored(r, key); row != nil {
		return ExpandClaim(key, row), true
	}
	return Claim{}, false
}

// scanClaims visits the claims from a key on, until fn returns false.
func (b *Book) scanClaims(r operators.Reader, from string, fn func(key string, claim Claim) bool) {
	b.claims.ScanFrom(r, "", from, func(key string, row *Claim) bool { return fn(key, ExpandClaim(key, row)) })
}

func (b *Book) writeClaim(c operators.Context, key string, claim *Claim) {
	row := *claim
	if c.Level() >= shortClaimLevel {
		if strings.IndexByte(row.Order, 0) < 0 { // else the key has it escaped
			row.Order = ""
		}
		if row.State == Decided {
			row.State = ""
		}
	}
	b.claims.Put(c, key, &row)
}
