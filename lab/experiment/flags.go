package experiment

import (
	"cmp"
	"fmt"
)

// AtLeast returns a flag validator that rejects values below least.
func AtLeast[T cmp.Ordered](least T) func(T) error {
	return func(value T) error {
		if !(value >= least) { // the negated comparison also rejects NaN
			return fmt.Errorf("want at least %v", least)
		}
		return nil
	}
}
