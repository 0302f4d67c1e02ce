package access

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
)

// TokenSet holds static tokens, which may be replaced while requests are served. The zero set admits nobody.
type TokenSet struct {
	replacing sync.Mutex // held by Replace
	holders   atomic.Pointer[holders]
}

// holders are kept by the hash of their token, so the time of a search says nothing about a token.
type holders map[[sha256.Size]byte]holder

type holder struct {
	caller    *Caller
	withdrawn chan struct{}
}

// NewTokenSet returns the set of plain secrets, which have all rights, and of named tokens. Without any it returns nil.
func NewTokenSet(withAllRights []string, named []Token) *TokenSet {
	tokens := slices.Clone(named)
	for _, secret := range withAllRights {
		tokens = append(tokens, Token{Secret: secret, Roles: basicRoles})
	}
	if len(tokens) == 0 {
		return nil
	}
	set := new(TokenSet)
	set.Replace(tokens)
	return set
}

// Replace puts tokens into force. It withdraws the callers whose token has gone or has other settings now.
func (s *TokenSet) Replace(tokens []Token) {
	s.replacing.Lock()
	defer s.replacing.Unlock()
	before, after := s.loadHolders(), holders{}
	for _, t := range tokens {
		sum := sha256.Sum256([]byte(t.Secret))
		h := newHolder(t, sum)
		if old, known := before[sum]; known && hasSameSettings(old.caller, h.caller) {
			h = old
		}
		after[sum] = h
	}
	s.holders.Store(&after)
	for sum, old := range before {
		if after[sum] != old {
			close(old.withdrawn)
		}
	}
}

// FindCaller returns nil for a token that is not in the set. A nil set has none.
func (s *TokenSet) FindCaller(token string) *Caller {
	if s == nil || token == "" {
		return nil
	}
	return s.loadHolders()[sha256.Sum256([]byte(token))].caller
}

func (s *TokenSet) loadHolders() holders {
	if h := s.holders.Load(); h != nil {
		return *h
	}
	return nil
}

func newHolder(t Token, sum [sha256.Size]byte) holder {
	withdrawn := make(chan struct{})
	return holder{withdrawn: withdrawn, caller: &Caller{
		Name:      cmp.Or(t.Name, fmt.Sprintf("sha256:%x", sum[:6])),
		Roles:     slices.DeleteFunc(ListKnownRoles(), func(r Role) bool { return !slices.Contains(t.Roles, r) }),
		Locations: slices.Clone(t.Locations),
		Brands:    slices.Clone(t.Brands),
		Staff:     t.Staff,
		Withdrawn: withdrawn,
	}}
}

func hasSameSettings(a, b *Caller) bool {
	sameLocations := a.IsLimited() == b.IsLimited() && slices.Equal(a.Locations, b.Locations)
	sameBrands := a.IsTenant() == b.IsTenant() && slices.Equal(a.Brands, b.Brands)
	return a.Name == b.Name && a.Staff == b.Staff && slices.Equal(a.Roles, b.Roles) && sameLocations && sameBrands
}
