package audience

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// The simple way to sample is to read some whole shards, since a hash puts each home into its shard. But a shard grows
// with the customers, and its first keys are no sample: a key is "type:pseudonym", so they would all be cookies.
//
// So each shard is cut into equal ranges of pseudonyms, called plots, and whole plots are drawn at random.
// Each home lies in exactly one plot. So all have the same chance, whatever their type, their group and the
// number of their identifiers.

// Stage is the stage whose keys are the homes of customers.
const Stage = "customer"

const (
	// sampleHomes ends the drawing of plots.
	//
	// No limit: beyond it the answer is an estimate, and says so.
	sampleHomes = 2_000
	// plotHomes is about the most that a plot holds. A sample then has enough plots to show how they vary.
	plotHomes = 64
	// keyBudget bounds the work even if there are very many types of identifiers, each of which costs two seeks in each plot.
	keyBudget = 25 * sampleHomes
	// pseudonymBits is how much of a pseudonym's beginning says which plot it is in.
	pseudonymBits = 32
)

var errUneven = fmt.Errorf("the audience can't be estimated: %d keys were read without completing a sample; "+
	"the identifiers have too many types, or are not pseudonyms", keyBudget)

// plot is one of the 2^bits ranges of pseudonyms in a shard.
type plot struct {
	shard  state.Shard
	bits   int
	number uint64
}

// findBounds returns the plot's first pseudonym and the first after it. At either end of a shard that is "".
func (p plot) findBounds() (from, until string) {
	format := func(number uint64) string {
		if number == 0 || number == 1<<p.bits {
			return ""
		}
		return fmt.Sprintf("%08x", number<<(pseudonymBits-p.bits))
	}
	return format(p.number), format(p.number + 1)
}

// sampler draws one sample.
type sampler struct {
	view     connectors.ShardView
	random   *rand.Rand
	keysRead int
}

// drawSample calls visit for the homes of some plots, which it numbers from 0.
// It returns how many plots it has drawn, and how many there are.
func (s *sampler) drawSample(ctx context.Context, visit func(plot int, r operators.Reader)) (drawn, all int, err error) {
	bits, err := s.chooseBits(ctx)
	if err != nil {
		return 0, 0, err
	}
	_, shards := s.view.FindShards(Stage)
	all = shards << bits
	isDrawn := map[plot]bool{}
	for homes := 0; homes <= sampleHomes && drawn < all; {
		p := s.pickPlot(bits)
		if isDrawn[p] {
			continue
		}
		isDrawn[p] = true
		err := s.scanPlot(ctx, p, func(r operators.Reader) bool {
			visit(drawn, r)
			homes++
			return true
		})
		if err != nil {
			return 0, 0, err
		}
		drawn++
	}
	return drawn, all, nil
}

// chooseBits halves the plots until one is small enough. These trial plots do not count, since the last is chosen for being small.
func (s *sampler) chooseBits(ctx context.Context) (int, error) {
	for bits := range pseudonymBits {
		homes := 0
		err := s.scanPlot(ctx, s.pickPlot(bits), func(operators.Reader) bool {
			homes++
			return homes <= plotHomes
		})
		if err != nil || homes <= plotHomes {
			return bits, err
		}
	}
	return pseudonymBits, nil
}

func (s *sampler) pickPlot(bits int) plot {
	first, shards := s.view.FindShards(Stage)
	return plot{shard: first + state.Shard(s.random.IntN(shards)), bits: bits, number: s.random.Uint64N(1 << bits)}
}

// scanPlot visits a plot's homes until visit returns false. It seeks past the keys of other plots, type by type.
func (s *sampler) scanPlot(ctx context.Context, p plot, visit func(operators.Reader) bool) error {
	from, until := p.findBounds()
	for start := ""; ; {
		next := ""
		err := s.view.ScanKeys(ctx, Stage, p.shard, start, func(r operators.Reader) bool {
			s.keysRead++
			identifierType, pseudonym, _ := strings.Cut(r.Key(), ":")
			switch {
			case s.keysRead > keyBudget:
			case pseudonym < from:
				next = identifierType + ":" + from
			case until != "" && pseudonym >= until:
				next = identifierType + ";" // the character after the colon
			default:
				return visit(r)
			}
			return false
		})
		if s.keysRead > keyBudget {
			return errUneven
		}
		if err != nil || next == "" {
			return err
		}
		start = next
	}
}
