//go:build plantedbugs

package planted

// ListSeeds returns the seeds 1 to last, in the order in which a search for a bug tries them: the likely
// one, unless it is 0, and then the others. If a change of the simulator makes another seed the finder,
// the search only takes longer, and its log shows the new likely seed.
func ListSeeds(last, likely uint64) []uint64 {
	var first, others []uint64
	for seed := uint64(1); seed <= last; seed++ {
		if seed == likely {
			first = append(first, seed)
		} else {
			others = append(others, seed)
		}
	}
	return append(first, others...)
}
