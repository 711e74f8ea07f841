package experiment

import (
	"cmp"
	"fmt"
)

// AtLeast returns a flag validator that rejects values below minimum.
func AtLeast[T cmp.Ordered](minimum T) func(T) error {
	return func(value T) error {
		if !(value >= minimum) { // the negated comparison also rejects NaN
			return fmt.Errorf("want at least %v", minimum)
		}
		return nil
	}
}

// Between returns a flag validator that accepts the values from low to high, inclusive.
func Between(low, high int) func(int) error {
	return func(value int) error {
		if value < low || value > high {
			return fmt.Errorf("want %d to %d", low, high)
		}
		return nil
	}
}
