// Package identity fits the models of package matching to unlabelled person records, and
// evaluates them. It runs offline and may use floats; the models hold only integers.
//
// Chance agreement on a field is counted on random pairs. Agreement between records of
// one person is estimated by expectation maximisation over pairs that share a blocking
// key (Winkler, "Using the EM algorithm for weight computation in the Fellegi-Sunter
// model", 2000). Both are then counted again on the clusters that this first model gives.
//
// Start at [Fit].
package identity
