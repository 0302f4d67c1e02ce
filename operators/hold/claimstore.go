package hold

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
)

// claimStore hides how a resource's claims are stored. Most resources have few open ones, and these
// share a row. Those that don't fit there have a row each.
//
// Invariant: a claim is in at most one of the two places.
type claimStore struct {
	few  operators.Table[Claims] // one row
	many operators.Table[Claim]  // by order and attempt
}

// fewClaimsLevel is the feature level from which claims share a row, and leave out the usual state
// and their order, which is in their key.
const fewClaimsLevel = 6

func (s *claimStore) declare(d *operators.Declaration) {
	s.many = operators.Keeps[Claim](d, "claims", operators.MaxRows(MaxClaims))
	s.few = operators.Keeps[Claims](d, "few_claims", operators.MaxRows(1))
}

// ExpandClaim returns the claim that a row of a book stands for.
func ExpandClaim(key string, row *Claim) Claim {
	claim := *row
	if claim.State = cmp.Or(claim.State, Decided); claim.Order == "" {
		claim.Order, _, _ = strings.Cut(key, "\x00")
	}
	return claim
}

func (s *claimStore) readFew(r operators.Reader) Claims {
	few, _ := s.few.Get(r, "")
	return few
}

func (s *claimStore) read(r operators.Reader, key string) (claim Claim, open bool) {
	if fields, found := s.readFew(r).find(key); found {
		return unpackClaim(key, fields), true
	}
	if row := s.many.Stored(r, key); row != nil {
		return ExpandClaim(key, row), true
	}
	return Claim{}, false
}

func (s *claimStore) count(r operators.Reader) int { return s.readFew(r).count() + s.many.Count(r) }

// scan visits the claims from a key on, in order, until fn returns false.
func (s *claimStore) scan(r operators.Reader, from string, fn func(key string, claim Claim) bool) {
	few, more := slices.DeleteFunc(s.readFew(r).List(), func(k KeyedClaim) bool { return k.Key < from }), true
	s.many.ScanFrom(r, "", from, func(key string, row *Claim) bool {
		for ; more && len(few) > 0 && few[0].Key < key; few = few[1:] {
			more = fn(few[0].Key, few[0].Claim)
		}
		more = more && fn(key, ExpandClaim(key, row))
		return more
	})
	for ; more && len(few) > 0; few = few[1:] {
		more = fn(few[0].Key, few[0].Claim)
	}
}

func (s *claimStore) write(c operators.Context, key string, claim *Claim) {
	row, stored := *claim, s.readFew(c)
	if c.Level() >= fewClaimsLevel || stored.count() > 0 {
		if strings.IndexByte(row.Order, 0) < 0 { // else the key has it escaped
			row.Order = ""
		}
		if row.State == Decided {
			row.State = ""
		}
		few, removed := stored.without(key)
		if removed || few.hasRoom() && s.many.Stored(c, key) == nil {
			if all, fits := few.with(key, &row); fits {
				s.few.Set(c, "", all)
				return
			}
		}
		if removed {
			s.storeFew(c, few)
		}
	}
	s.many.Set(c, key, row)
}

func (s *claimStore) delete(c operators.Context, key string) {
	if few, removed := s.readFew(c).without(key); removed {
		s.storeFew(c, few)
	} else {
		s.many.Delete(c, key)
	}
}

func (s *claimStore) storeFew(c operators.Context, few Claims) {
	if few.count() == 0 {
		s.few.Delete(c, "")
	} else {
		s.few.Set(c, "", few)
	}
}
