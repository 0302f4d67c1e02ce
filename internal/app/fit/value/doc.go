// Package value fits the purchase and spend models of package customer to sales data,
// and evaluates customer scores against later purchases. It runs offline and may use
// floats; the resulting policy holds only integers.
//
// Start at [Fit].
package value
